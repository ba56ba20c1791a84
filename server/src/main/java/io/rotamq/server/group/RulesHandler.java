package io.rotamq.server.group;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.config.lint.RulePatternWarnings;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.sharing.OptionSettings;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.config.sharing.SharingRules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * {@code /sharing/rules}. GET lists the rules, PUT replaces one, PATCH merges options into one, and
 * DELETE removes a runtime rule.
 */
record RulesHandler(GroupDirectory groups) {
    Map<String, Object> show() {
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

    Map<String, Object> set(ApiRequest request, boolean merged) throws ApiException, IOException {
        GroupChanges.Outcome outcome = new GroupChanges(groups).setRule(request.flatBody(), merged);
        SharingRule rule = outcome.rule();
        List<String> warnings =
                new ArrayList<>(RulePatternWarnings.warnings(rule.share(), rule.filter()));
        warnings.addAll(outcome.warnings());
        return answer(rule.share(), rule.filter(), outcome.groups(), warnings);
    }

    Map<String, Object> reset(ApiRequest request) throws ApiException {
        Glob share = pattern(request, "share");
        Glob filter = pattern(request, "filter");
        List<String> warnings =
                new GroupChanges(groups)
                        .resetRule(share, filter)
                        .orElseThrow(
                                () ->
                                        ApiException.notFound(
                                                "no rule was set while running for share \"%s\" and filter \"%s\""
                                                        .formatted(
                                                                share.pattern(),
                                                                filter.pattern())));
        return answer(
                share,
                filter,
                GroupChanges.matching(share, filter, groups.active()).size(),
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
