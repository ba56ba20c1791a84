package io.rotamq.server.group;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Route;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.config.sharing.SharingRules;
import io.rotamq.core.port.GroupSettings;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sharing rules, and the main settings of all groups or of one. */
public record SharingRoutes(GroupDirectory groups) implements ApiModule {
    private static final String PATH = "/api/v1/sharing";
    private static final String RULES = PATH + "/rules";
    private static final GroupName ALL = new GroupName("*", "*");

    @Override
    public List<Route> routes() {
        RulesHandler rules = new RulesHandler(groups);
        return List.of(
                Route.get(PATH, request -> show(scope(request), List.of())),
                Route.patch(PATH, this::update),
                Route.delete(PATH, this::reset),
                Route.get(RULES, _ -> rules.show()),
                Route.put(RULES, request -> rules.set(request, false)),
                Route.patch(RULES, request -> rules.set(request, true)),
                Route.delete(RULES, rules::reset));
    }

    @Override
    public String openApi() {
        return "/openapi/sharing.yaml";
    }

    /** Null for all groups. A group that is named with its filter need not exist yet. */
    private @Nullable GroupName scope(ApiRequest request) throws ApiException {
        if (request.query().isEmpty()) {
            return null;
        }
        return request.query("filter").isPresent()
                ? GroupName.of(request)
                : groups.resolve(request);
    }

    private Map<String, Object> show(@Nullable GroupName group, List<String> warnings) {
        SharingRules rules = groups.sharing().rules();
        GroupSettings settings = group == null ? rules.defaults() : groups.settings(group);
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
        GroupDirectory.Durable durable = group == null ? null : groups.durable(group);
        if (durable != null) {
            view.put("strategy", durable.subscription().type().label());
            view.put("key", StreamOptions.describe(durable.stream().key()));
            view.put("rule", GroupState.DURABLE_RULE);
        }
        GroupName patterns = group == null ? ALL : group;
        view.put(
                "overridden",
                rules.runtime(new Glob(patterns.share()), new Glob(patterns.filter())).isPresent());
        view.put("strategies", GroupState.strategies(durable != null));
        view.put("initial-picks", GroupViews.labels(GroupSettings.InitialPick.values()));
        if (!warnings.isEmpty()) {
            view.put("warnings", warnings);
        }
        return view;
    }

    private Map<String, Object> update(ApiRequest request) throws ApiException, IOException {
        GroupName group = scope(request);
        Map<String, String> options = request.fields("enabled", "strategy", "initial-pick", "key");
        if (options.isEmpty()) {
            throw ApiException.badRequest(
                    "nothing to set; allowed: enabled, strategy, initial-pick, key");
        }
        GroupChanges changes = new GroupChanges(groups);
        return group == null
                ? show(null, changes.setRule(options, true).warnings())
                : new MoveRetry(groups).write(group, now -> show(now, changes.set(now, options)));
    }

    private Map<String, Object> reset(ApiRequest request) throws ApiException {
        GroupName group = scope(request);
        GroupName patterns = group == null ? ALL : GroupChanges.literal(group);
        new GroupChanges(groups).resetRule(new Glob(patterns.share()), new Glob(patterns.filter()));
        return show(
                group,
                GroupChanges.keptOptions(
                        group != null && groups.durable(group) != null
                                ? List.of(group)
                                : List.of()));
    }
}
