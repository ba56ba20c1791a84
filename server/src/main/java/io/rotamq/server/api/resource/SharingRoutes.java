package io.rotamq.server.api.resource;

import io.rotamq.core.port.GroupSettings;
import io.rotamq.server.api.ApiException;
import io.rotamq.server.api.ApiModule;
import io.rotamq.server.api.ApiRequest;
import io.rotamq.server.api.Route;
import io.rotamq.server.config.parser.Glob;
import io.rotamq.server.config.sharing.SharingRule;
import io.rotamq.server.config.sharing.SharingRules;
import io.rotamq.server.sharing.Sharing;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The main sharing settings of all groups or of one. They are saved as runtime rules, which are
 * stored and hold on all nodes.
 */
public record SharingRoutes(Sharing sharing) implements ApiModule {
    private static final String PATH = "/api/v1/sharing";
    private static final GroupName ALL = new GroupName("*", "*");

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(PATH, request -> show(scope(request))),
                Route.patch(PATH, this::update),
                Route.delete(PATH, this::reset));
    }

    @Override
    public String openApi() {
        return "/openapi/sharing.yaml";
    }

    /** Null for all groups. */
    private static @Nullable GroupName scope(ApiRequest request) throws ApiException {
        return request.query().isEmpty() ? null : GroupName.of(request);
    }

    private static GroupName patterns(@Nullable GroupName group) throws ApiException {
        if (group != null && group.toString().contains("*")) {
            throw ApiException.badRequest(
                    "in a rule, * matches other groups too; use /api/v1/sharing/rules or rotamq"
                            + " groups set");
        }
        return group == null ? ALL : group;
    }

    private Map<String, Object> show(@Nullable GroupName group) {
        SharingRules rules = sharing.rules();
        GroupSettings settings =
                group == null ? rules.defaults() : rules.settingsOf(group.share(), group.filter());
        Map<String, Object> view = new LinkedHashMap<>();
        view.put(
                "enabled",
                group == null
                        ? rules.enabledByDefault()
                        : rules.enabled(group.share(), group.filter()));
        Map<String, Object> options = SharingRules.describe(settings);
        Stream.of("strategy", "initial-pick", "key")
                .forEach(key -> view.put(key, options.get(key)));
        view.put("rule", settings.rule());
        view.put("overridden", runtimeRule(rules, group == null ? ALL : group).isPresent());
        view.put("strategies", labels(GroupSettings.StrategyName.values()));
        view.put("initial-picks", labels(GroupSettings.InitialPick.values()));
        return view;
    }

    private Map<String, Object> update(ApiRequest request) throws ApiException, IOException {
        GroupName group = scope(request);
        GroupName patterns = patterns(group);
        Map<String, String> changes = request.fields("enabled", "strategy", "initial-pick", "key");
        if (changes.isEmpty()) {
            throw ApiException.badRequest(
                    "nothing to set; allowed: enabled, strategy, initial-pick, key");
        }
        SharingRules rules = sharing.rules();
        Optional<SharingRule> current =
                group == null
                        ? rules.runtimeDefault()
                        : rules.matching(group.share(), group.filter());
        boolean own = current.equals(runtimeRule(rules, patterns));
        Map<String, String> texts = new LinkedHashMap<>();
        if (!own) {
            // Only the first matching rule applies, so the new one must keep the options of the one
            // it hides.
            current.map(SharingRule::texts).ifPresent(texts::putAll);
        }
        texts.putAll(changes);
        texts.put("share", patterns.share());
        texts.put("filter", patterns.filter());
        new RulesHandler(sharing).save(texts, own);
        return show(group);
    }

    private Map<String, Object> reset(ApiRequest request) throws ApiException {
        GroupName group = scope(request);
        GroupName patterns = patterns(group);
        new RulesHandler(sharing).remove(new Glob(patterns.share()), new Glob(patterns.filter()));
        return show(group);
    }

    private static Optional<SharingRule> runtimeRule(SharingRules rules, GroupName name) {
        return rules.runtime(new Glob(name.share()), new Glob(name.filter()));
    }

    private static List<String> labels(Enum<?>[] values) {
        return Stream.of(values).map(value -> value.name().toLowerCase(Locale.ROOT)).toList();
    }
}
