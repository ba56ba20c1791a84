package io.rotamq.server.api.resource;

import io.rotamq.server.api.ApiException;
import io.rotamq.server.api.ApiRequest;
import io.rotamq.server.config.lint.RulePatternWarnings;
import io.rotamq.server.config.parser.ConfigurationException;
import io.rotamq.server.config.parser.Glob;
import io.rotamq.server.config.sharing.SharingRule;
import io.rotamq.server.config.sharing.SharingRules;
import io.rotamq.server.sharing.Sharing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * {@code /sharing/rules}. GET lists the rules, PUT replaces one, PATCH merges options into one, and
 * DELETE removes a runtime rule.
 */
public record RulesHandler(Sharing sharing) {
    public Map<String, Object> show() {
        SharingRules rules = sharing.rules();
        List<Map<String, Object>> all = new ArrayList<>();
        rules.runtime().forEach(rule -> all.add(view("running", rule)));
        rules.file().forEach(rule -> all.add(view("file", rule)));
        Map<String, Object> defaults = new LinkedHashMap<>();
        defaults.put("rule", rules.defaults().rule());

        defaults.putAll(SharingRules.describe(rules.defaults()));
        defaults.put("enabled", rules.enabledByDefault());
        return Map.of("rules", all, "default", defaults);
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

    public Map<String, Object> set(ApiRequest request, boolean merged)
            throws ApiException, IOException {
        SharingRule rule = save(request.flatBody(), merged);
        return answer(
                rule.share(),
                rule.filter(),
                RulePatternWarnings.warnings(rule.share(), rule.filter()));
    }

    /** Validates a rule and puts it in force, as {@link Sharing#set} does. */
    public SharingRule save(Map<String, String> texts, boolean merged) throws ApiException {
        try {
            SharingRule rule = SharingRule.runtime(texts);
            if (rule.isEmpty()) {
                throw ApiException.badRequest(
                        "the rule says nothing but share and filter; allowed: "
                                + String.join(", ", SharingRule.keys()));
            }
            sharing.set(rule, merged);
            return rule;
        } catch (ConfigurationException e) {
            throw ApiException.badRequest(
                    String.valueOf(e.getMessage()).replaceFirst("^request: ", ""));
        } catch (Sharing.UnconfirmedChangeException e) {
            throw ApiException.unavailable(String.valueOf(e.getMessage()));
        }
    }

    /** False if no rule was set for these patterns while running. */
    public boolean remove(Glob share, Glob filter) throws ApiException {
        try {
            return sharing.reset(share, filter);
        } catch (Sharing.UnconfirmedChangeException e) {
            throw ApiException.unavailable(String.valueOf(e.getMessage()));
        }
    }

    public Map<String, Object> reset(ApiRequest request) throws ApiException {
        Glob share = pattern(request, "share");
        Glob filter = pattern(request, "filter");
        if (!remove(share, filter)) {
            throw ApiException.notFound(
                    "no rule was set while running for share \"%s\" and filter \"%s\""
                            .formatted(share.pattern(), filter.pattern()));
        }
        return answer(share, filter, List.of());
    }

    private static Glob pattern(ApiRequest request, String name) {
        return request.query(name).map(Glob::new).orElse(Glob.ANY);
    }

    /** Reports how many groups match, so that a misspelt pattern is noticed. */
    private Map<String, Object> answer(Glob share, Glob filter, List<String> warnings) {
        AtomicInteger matching = new AtomicInteger();
        sharing.forEachName(
                (shareName, topicFilter) -> {
                    if (share.matches(shareName) && filter.matches(topicFilter)) {
                        matching.incrementAndGet();
                    }
                });
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("share", share.pattern());
        body.put("filter", filter.pattern());
        body.put("groups", matching.get());
        if (!warnings.isEmpty()) {
            body.put("warnings", warnings);
        }
        return body;
    }
}
