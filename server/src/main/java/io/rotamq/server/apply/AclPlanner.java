package io.rotamq.server.apply;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.config.declaration.Declaration;
import io.rotamq.config.declaration.DeclarationFile;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Plans the access rules, which the broker checks and changes as one list. */
final class AclPlanner {
    static final String PATH = "/api/v1/acl";
    private static final Pattern OF_ONE_RULE = Pattern.compile("(?s)rules\\[(\\d+)]: (.*)");
    private static final List<String> FIELDS =
            List.of("user", "anonymous", "client", "action", "topic", "permission");

    private AclPlanner() {}

    /** Returns the runtime rules after the change; null if there is none. */
    static @Nullable List<AclRule> plan(
            Plan plan,
            List<Declaration<AclRule>> declared,
            Plan.Consent consent,
            AdminClient broker)
            throws ConfigurationException, AdminClient.Failed {
        List<AclRule> listed = declared.stream().map(Declaration::value).toList();
        Map<String, Object> request =
                Map.of(
                        "rules",
                        listed.stream().map(AclRule::texts).toList(),
                        "prune",
                        consent.prune(),
                        "force",
                        consent.force());
        Map<String, Object> trial = new HashMap<>(request);
        trial.put("dry-run", true);
        JsonNode answer;
        try {
            answer = broker.patch(PATH, trial);
        } catch (AdminClient.Failed e) {
            Matcher problem = OF_ONE_RULE.matcher(String.valueOf(e.getMessage()));
            if (problem.matches()) {
                throw declared.get(Integer.parseInt(problem.group(1)) - 1).error(problem.group(2));
            }
            throw e;
        }
        List<AclRule> before = rules(answer.path("before").values());
        List<AclRule> after = rules(answer.path("after").values());
        without(after, listed).forEach(rule -> plan.keep(DeclarationFile.describe(rule)));
        if (before.equals(after)) {
            return null;
        }
        plan.add(
                new Change(
                        "change",
                        "access rules",
                        details(before, after),
                        List.of(AdminRequest.patch(PATH, Map.of(), request)),
                        null));
        return after;
    }

    private static List<String> details(List<AclRule> before, List<AclRule> after) {
        List<String> lines = new ArrayList<>();
        List<AclRule> added = without(after, before);
        List<AclRule> removed = without(before, after);
        added.forEach(rule -> lines.add("add " + DeclarationFile.describe(rule)));
        removed.forEach(rule -> lines.add("remove " + DeclarationFile.describe(rule)));
        if (!without(before, removed).equals(without(after, added))) {
            lines.add("put them in the order of the file");
        }
        return lines;
    }

    private static List<AclRule> without(List<AclRule> rules, List<AclRule> others) {
        Set<AclRule> excluded = Set.copyOf(others);
        return rules.stream().filter(rule -> !excluded.contains(rule)).toList();
    }

    static List<AclRule> rules(Collection<JsonNode> views) throws ConfigurationException {
        List<AclRule> rules = new ArrayList<>();
        for (JsonNode view : views) {
            Map<String, String> texts = new HashMap<>();
            FIELDS.forEach(key -> texts.put(key, view.path(key).asString("")));
            rules.add(SecuritySettings.runtimeRule(texts));
        }
        return rules;
    }
}
