package io.rotamq.server.group;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Route;
import io.rotamq.api.consent.Consent;
import io.rotamq.api.consent.Loss;
import io.rotamq.config.lint.RulePatternWarnings;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.config.sharing.OptionSettings;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.config.sharing.SharingRules;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.stream.model.StreamException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sharing rules, and the main settings of all groups or of one. */
public record SharingRoutes(GroupDirectory groups, GroupRoutes groupRoutes) implements ApiModule {
    private static final String PATH = "/api/v1/sharing";
    private static final String RULES = PATH + "/rules";
    private static final GroupName ALL = new GroupName("*", "*");

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(PATH, request -> show(scope(request), List.of())),
                Route.patch(PATH, this::update),
                Route.delete(PATH, this::reset),
                Route.get(RULES, _ -> listRules()),
                Route.put(RULES, request -> setRule(request, false)),
                Route.patch(RULES, request -> setRule(request, true)),
                Route.delete(RULES, this::resetRule));
    }

    @Override
    public String openApi() {
        return "/openapi/sharing.yaml";
    }

    /** Null for all groups. A group that is named with its filter need not exist yet. */
    private @Nullable GroupName scope(ApiRequest request) throws ApiException {
        if (request.query("filter").isPresent()) {
            return GroupName.of(request);
        }
        return request.query("share").isPresent() ? groups.resolve(request) : null;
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
            view.put("strategy", durable.definition().type().label());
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

    private Object update(ApiRequest request) throws ApiException, IOException {
        GroupName group = scope(request);
        Map<String, String> options = request.fields("enabled", "strategy", "initial-pick", "key");
        if (options.isEmpty()) {
            throw ApiException.badRequest(
                    "nothing to set; allowed: enabled, strategy, initial-pick, key");
        }
        GroupChanges changes = new GroupChanges(groups);
        Consent consent = Consent.of(request);
        if (group == null) {
            return consent.run(
                    List::of, () -> show(null, changes.setRule(options, true).warnings()));
        }
        return new MoveRetry(groups)
                .write(
                        group,
                        now ->
                                consent.run(
                                        () ->
                                                groups.losses(
                                                        options, copy -> copy.set(now, options)),
                                        () -> show(now, changes.set(now, options))));
    }

    private Object reset(ApiRequest request) throws ApiException, IOException {
        GroupName group = scope(request);
        GroupName patterns = group == null ? ALL : RuntimeRules.literal(group);
        Glob share = new Glob(patterns.share());
        Glob filter = new Glob(patterns.filter());
        return Consent.of(request)
                .run(() -> lossesOfReset(share, filter), () -> reset(group, share, filter));
    }

    /** Without the rule, a stricter one may apply. */
    private List<Loss> lossesOfReset(Glob share, Glob filter)
            throws ApiException, StreamException, IOException {
        return groupRoutes.backlogLosses().of(copy -> copy.rules().reset(share, filter));
    }

    private Map<String, Object> reset(@Nullable GroupName group, Glob share, Glob filter)
            throws ApiException {
        new RuntimeRules(groups).reset(share, filter);
        return show(
                group,
                RuntimeRules.keptOptions(
                        group != null && groups.durable(group) != null
                                ? List.of(group)
                                : List.of()));
    }

    private Map<String, Object> listRules() {
        SharingRules rules = groups.sharing().rules();
        List<Map<String, Object>> all = new ArrayList<>();
        rules.runtime().forEach(rule -> all.add(view("running", rule)));
        rules.file().forEach(rule -> all.add(view("file", rule)));
        Map<String, Object> defaults = new LinkedHashMap<>();
        defaults.put("rule", rules.defaults().rule());

        defaults.putAll(SharingRules.describe(rules.defaults()));
        defaults.put("enabled", rules.enabledByDefault());
        List<String> automatic = OptionSettings.automatic(rules.defaults().options());
        return Map.of("rules", all, "default", defaults, "automatic", automatic);
    }

    private static Map<String, Object> view(String origin, SharingRule rule) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("share", rule.share().pattern());
        view.put("filter", rule.filter().pattern());
        view.put("origin", origin);
        view.put("name", rule.name());
        view.putAll(rule.explicitOptions());
        return view;
    }

    private Object setRule(ApiRequest request, boolean merged) throws ApiException, IOException {
        Map<String, String> texts = request.flatBody();
        return Consent.of(request)
                .run(
                        () -> new MoveRetry(groups).readAll(() -> losses(texts, merged)),
                        () -> view(new GroupChanges(groups).setRule(texts, merged)));
    }

    private List<Loss> losses(Map<String, String> texts, boolean merged)
            throws ApiException, StreamException, IOException {
        GroupDirectory.Trial trial = copy -> copy.setRule(texts, merged);
        List<Loss> losses = new ArrayList<>(groups.losses(texts, trial));
        losses.addAll(groupRoutes.backlogLosses().of(trial));
        return losses;
    }

    private static Map<String, Object> view(GroupChanges.Outcome outcome) {
        SharingRule rule = outcome.rule();
        List<String> warnings =
                new ArrayList<>(RulePatternWarnings.warnings(rule.share(), rule.filter()));
        warnings.addAll(outcome.warnings());
        return answer(rule.share(), rule.filter(), outcome.groups(), warnings);
    }

    private Object resetRule(ApiRequest request) throws ApiException, IOException {
        Glob share = pattern(request, "share");
        Glob filter = pattern(request, "filter");
        return Consent.of(request)
                .run(() -> lossesOfReset(share, filter), () -> resetRule(share, filter));
    }

    private Map<String, Object> resetRule(Glob share, Glob filter) throws ApiException {
        List<String> warnings =
                new RuntimeRules(groups)
                        .reset(share, filter)
                        .orElseThrow(() ->
                                ApiException.notFound(
                                        "no rule was set while running for share \"%s\" and filter \"%s\""
                                                .formatted(share.pattern(), filter.pattern())));
        return answer(
                share,
                filter,
                RuntimeRules.matching(share, filter, groups.active()).size(),
                warnings);
    }

    private static Glob pattern(ApiRequest request, String name) {
        return request.query(name).map(Glob::new).orElse(Glob.ANY);
    }

    private static Map<String, Object> answer(
            Glob share, Glob filter, int matching, List<String> warnings) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("share", share.pattern());
        body.put("filter", filter.pattern());
        body.put("groups", matching);
        if (!warnings.isEmpty()) {
            body.put("warnings", warnings);
        }
        return body;
    }
}
