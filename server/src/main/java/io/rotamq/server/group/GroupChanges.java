package io.rotamq.server.group;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Refusals;
import io.rotamq.config.lint.DeadLetterProblems;
import io.rotamq.config.lint.Problem;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.formats.text.Tokens;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Changes options where they are in force: in a durable group's definition, and otherwise in a
 * rule. Every route that sets options ends here, so that a change takes effect, is refused, or says
 * which groups it left out.
 */
public record GroupChanges(GroupDirectory groups) {
    static final List<String> ADMISSION = GroupOption.keysIn(GroupOption.Scope.ADMISSION);
    private static final List<String> DURABLE_ONLY = GroupOption.keysIn(GroupOption.Scope.DURABLE);
    private static final Set<String> FAILURE_OPTIONS =
            Set.of("dead-letter-topic", "max-attempts", "on-reject");
    private static final String PAUSED = "paused";
    private static final String STRATEGY = "strategy";

    /**
     * @param groups the number of existing groups that the change applies to
     */
    record Outcome(SharingRule rule, int groups, List<String> warnings) {}

    RuntimeRules rules() {
        return new RuntimeRules(groups);
    }

    Pools pools() {
        return new Pools(groups.streams().streams(), groups.streams());
    }

    /**
     * Creates the durable group that {@code share} and {@code filter} name, with all its options.
     */
    Pools.Creation create(Map<String, String> named) throws ApiException, IOException {
        Map<String, String> options = new LinkedHashMap<>(named);
        String share = options.remove("share");
        String filter = options.remove("filter");
        if (share == null || filter == null) {
            throw ApiException.badRequest("a new group needs a share name and a topic filter");
        }
        GroupName name = GroupName.parse(share, filter);
        // A definition does not hold these; they are checked first, and set last.
        Map<String, String> ofRule = new LinkedHashMap<>(options);
        ofRule.keySet().removeIf(key -> !key.equals(PAUSED) && !ADMISSION.contains(key));
        options.keySet().removeAll(ofRule.keySet());
        if (!ofRule.isEmpty()) {
            RuntimeRules.ruleFor(name, ofRule);
        }
        Pools.Creation pool;
        try {
            pool = pools().create(name.subscription(), options);
        } catch (StreamException e) {
            throw Refusals.of(e);
        }
        List<String> warnings = new ArrayList<>(pool.warnings());
        if (!ofRule.isEmpty()) {
            warnings.addAll(new MoveRetry(groups).write(name, now -> set(now, ofRule)));
        }
        return new Pools.Creation(
                pool.stream(), pool.definition(), pool.created(), pool.streamCreated(), warnings);
    }

    List<String> set(SubscriptionFilter group, Map<String, String> options)
            throws ApiException, IOException {
        return set(groups.current(GroupName.of(group)), options);
    }

    /** Deletes a durable group with its unfinished jobs. */
    void discard(SubscriptionFilter group) throws StreamException {
        pools().delete(groups.current(GroupName.of(group)).subscription(), true);
    }

    /** Changes one group, which need not exist yet; returns the warnings. */
    List<String> set(GroupName name, Map<String, String> named) throws ApiException, IOException {
        Map<String, String> options = normalized(named);
        if (options.isEmpty() || options.containsKey("share")) {
            throw ApiException.badRequest(
                    "name the group in the query, and the options to set in the body");
        }
        GroupDirectory.Durable durable = groups.durable(name);
        if (durable == null
                && (options.containsKey("filter") || options.containsKey("partitions"))) {
            throw ApiException.badRequest(
                    "only a durable group can be given a filter or partitions. A plain one is what"
                            + " its workers subscribe to; see rotamq groups make-durable");
        }
        if (durable == null) {
            return setRule(RuntimeRules.withPatterns(name, options), true).warnings();
        }
        Map<String, String> admission = new LinkedHashMap<>(options);
        admission.keySet().retainAll(ADMISSION);
        SharingRule rule = admission.isEmpty() ? null : RuntimeRules.ruleFor(name, admission);
        try {
            Redefinition redefinition = new Redefinition(groups, durable, options);
            List<String> warnings = new ArrayList<>(setDurable(name, options));
            if (rule != null) {
                rules().save(rule, true);
                for (GroupDefinition.Change each : durable.definition().changes()) {
                    rules().copyAdmission(
                                    name, new GroupName(name.share(), each.filter().toString()));
                }
            }
            if (redefinition.isChange() || rule != null) {
                rules().copyAdmission(name, redefinition.name());
            }
            warnings.addAll(redefinition.begin());
            Map<String, String> later = redefinition.laterOptions();
            if (!later.isEmpty()) {
                warnings.addAll(new MoveRetry(groups).write(name, now -> setDurable(now, later)));
            }
            return warnings;
        } catch (StreamException e) {
            throw Refusals.of(e);
        }
    }

    /** A rule that holds nothing but the pause goes with it, since rules are limited. */
    void pause(GroupName name, boolean paused) throws ApiException, IOException {
        Glob share = new Glob(name.share());
        Glob filter = new Glob(name.filter());
        boolean onlyPause =
                groups.sharing()
                        .rules()
                        .runtime(share, filter)
                        .filter(rule ->
                                rule.texts().keySet().equals(Set.of("share", "filter", PAUSED)))
                        .isPresent();
        if (!paused && onlyPause && !name.toString().contains("*")) {
            rules().reset(share, filter);
        }
        if (paused || isDurable(name) || groups.settings(name).get(GroupOption.PAUSED)) {
            set(name, Map.of(PAUSED, Boolean.toString(paused)));
        }
    }

    /** Sets a rule, and gives its options to the durable groups that it matches now. */
    Outcome setRule(Map<String, String> texts, boolean merged) throws ApiException, IOException {
        Map<String, String> options = normalized(texts);
        Map<String, String> forRule = new LinkedHashMap<>(options);
        forRule.keySet().removeAll(DURABLE_ONLY);
        forRule.computeIfPresent(
                STRATEGY,
                (_, value) ->
                        value.strip().equalsIgnoreCase("shared") ? "round_robin_per_group" : value);
        SharingRule rule = RuntimeRules.parse(forRule);
        options.keySet().removeAll(Set.of("share", "filter"));
        if (options.isEmpty()) {
            throw ApiException.badRequest(
                    "the rule says nothing but share and filter; allowed: "
                            + String.join(", ", SharingRule.keys()));
        }
        Set<GroupName> known = groups.active();
        List<GroupName> matching = RuntimeRules.matching(rule.share(), rule.filter(), known);
        refuseDurableOnly(options, rule, matching);
        List<String> warnings = new ArrayList<>();
        if (matching.isEmpty() && !isDefault(rule)) {
            warnings.add(unmatched(rule, known));
        }
        int unchanged =
                ADMISSION.containsAll(options.keySet())
                        ? 0
                        : setMatchingDurable(rule, matching, options, warnings);
        if (!rule.isEmpty()) {
            rules().save(rule, merged);
        }
        boolean anyPlain = matching.isEmpty() || !matching.stream().allMatch(this::isDurable);
        if (anyPlain && !Collections.disjoint(options.keySet(), FAILURE_OPTIONS)) {
            warnings.addAll(
                    deadLetterWarnings(
                            new GroupName(rule.share().pattern(), rule.filter().pattern())));
        }
        return new Outcome(rule, matching.size() - unchanged, warnings);
    }

    /** Returns how many durable groups stay as they are. A rule for one group fails with it. */
    private int setMatchingDurable(
            SharingRule rule,
            List<GroupName> matching,
            Map<String, String> options,
            List<String> warnings)
            throws ApiException, IOException {
        List<GroupName> durable = matching.stream().filter(this::isDurable).toList();
        if (isDefault(rule)) {
            warnings.addAll(RuntimeRules.keptOptions(durable));
            return durable.size();
        }
        int unchanged = 0;
        for (GroupName name : durable) {
            try {
                warnings.addAll(new MoveRetry(groups).write(name, now -> setDurable(now, options)));
            } catch (ApiException e) {
                if (matching.size() == 1 && !rule.share().pattern().contains("*")) {
                    throw e;
                }
                unchanged++;
                warnings.add("The durable group " + name + " was not changed: " + e.getMessage());
            }
        }
        return unchanged;
    }

    private boolean isDurable(GroupName name) {
        return groups.durable(name) != null;
    }

    private List<String> setDurable(GroupName name, Map<String, String> options)
            throws ApiException {
        GroupDirectory.Durable durable = groups.durable(name);
        if (durable == null) {
            throw ApiException.notFound(name + " has been deleted");
        }
        Map<String, String> patch = new LinkedHashMap<>(options);
        patch.keySet().removeAll(ADMISSION);

        String pausing = patch.remove(PAUSED);
        Boolean paused =
                pausing == null
                        ? null
                        : Tokens.bool(pausing)
                                .orElseThrow(
                                        () -> ApiRequest.invalid(PAUSED, pausing, "true or false"));
        String stream = durable.stream().name();
        List<String> warnings = List.of();
        try {
            if (!patch.isEmpty()) {
                GroupStatus status =
                        groups.streams().updateGroup(stream, name.subscription(), patch);
                warnings =
                        Collections.disjoint(patch.keySet(), FAILURE_OPTIONS)
                                ? List.of()
                                : DeadLetterProblems.warnings(status);
            }
            if (paused != null) {
                groups.streams().pause(stream, name.subscription(), paused);
            }
        } catch (StreamException e) {
            throw Refusals.of(e);
        }
        // The backlog from the time when the group was plain still follows its rule.
        if (Boolean.FALSE.equals(paused) && groups.settings(name).get(GroupOption.PAUSED)) {
            rules().save(RuntimeRules.ruleFor(name, Map.of(PAUSED, "false")), true);
        }
        return warnings;
    }

    private void refuseDurableOnly(
            Map<String, String> options, SharingRule rule, List<GroupName> matching)
            throws ApiException {
        Optional<String> option =
                options.keySet().stream().filter(DURABLE_ONLY::contains).findFirst();
        if (option.isPresent()
                && (isDefault(rule)
                        || matching.isEmpty()
                        || !matching.stream().allMatch(this::isDurable))) {
            throw ApiException.conflict(
                    option.get()
                            + ": only durable groups have this option; see rotamq groups"
                            + " make-durable");
        }
    }

    /** A pattern matches itself, so it finds the settings of the groups that the rule is for. */
    private List<String> deadLetterWarnings(GroupName patterns) {
        GroupSettings settings = groups.settings(patterns);
        List<String> warnings = new ArrayList<>(DeadLetterProblems.warnings(settings.options()));
        GroupProblems.unread(patterns, settings.retry().deadLetterTopic(), groups)
                .map(Problem::line)
                .ifPresent(warnings::add);
        return warnings;
    }

    private static String unmatched(SharingRule rule, Set<GroupName> known) {
        return GroupProblems.unmatched(
                        rule, GroupDirectory.suggestion(rule.share().pattern(), known))
                .line();
    }

    private static boolean isDefault(SharingRule rule) {
        return rule.share().equals(Glob.ANY) && rule.filter().equals(Glob.ANY);
    }

    private static Map<String, String> normalized(Map<String, String> named) throws ApiException {
        Map<String, String> options = new LinkedHashMap<>(named);
        String type = options.remove("type");
        if (type != null && options.put(STRATEGY, type) != null) {
            throw ApiException.badRequest("type and strategy are the same option; give only one");
        }
        return options;
    }
}
