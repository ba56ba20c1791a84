package io.rotamq.server.group;

import io.rotamq.api.ApiException;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.group.sharing.Sharing;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds, saves and removes the sharing rules that are set at runtime. */
record RuntimeRules(GroupDirectory groups) {
    void save(SharingRule rule, boolean merged) throws ApiException {
        try {
            groups.sharing().set(rule, merged);
        } catch (ConfigurationException e) {
            throw invalid(e);
        } catch (Sharing.UnconfirmedChangeException e) {
            throw ApiException.unavailable(String.valueOf(e.getMessage()));
        }
    }

    /** Removes a runtime rule; empty if there is none, else the warnings. */
    Optional<List<String>> reset(Glob share, Glob filter) throws ApiException {
        try {
            if (!groups.sharing().reset(share, filter)) {
                return Optional.empty();
            }
        } catch (Sharing.UnconfirmedChangeException e) {
            throw ApiException.unavailable(String.valueOf(e.getMessage()));
        }
        return Optional.of(keptOptions(matching(share, filter, groups.durable().keySet())));
    }

    /** These options are in a rule, which names the filter. */
    void copyAdmission(GroupName from, GroupName to) throws ApiException {
        Map<String, String> options =
                new LinkedHashMap<>(
                        groups.sharing()
                                .rules()
                                .runtime(new Glob(from.share()), new Glob(from.filter()))
                                .map(SharingRule::texts)
                                .orElse(Map.of()));
        options.keySet().retainAll(GroupChanges.ADMISSION);
        if (!options.isEmpty() && !from.equals(to)) {
            save(ruleFor(to, options), true);
        }
    }

    /** Removes the rules that a deleted group had under its former and coming filters. */
    void forgetOtherNames(GroupDefinition deleted) throws ApiException {
        for (SubscriptionFilter name : deleted.otherNames()) {
            Glob share = new Glob(deleted.share());
            Glob filter = new Glob(name.filter().toString());
            if (!name.toString().contains("*")
                    && groups.sharing().rules().runtime(share, filter).isPresent()) {
                reset(share, filter);
            }
        }
    }

    static List<GroupName> matching(Glob share, Glob filter, Set<GroupName> known) {
        return known.stream()
                .filter(name -> share.matches(name.share()) && filter.matches(name.filter()))
                .sorted(Comparator.comparing(GroupName::toString))
                .toList();
    }

    /** The warning that durable groups do not follow the default, or the removal of a rule. */
    static List<String> keptOptions(List<GroupName> durable) {
        return durable.isEmpty()
                ? List.of()
                : List.of(
                        "Durable groups have their own options and keep them: %s%s. Change one with rotamq groups set NAME"
                                .formatted(
                                        durable.getFirst(),
                                        durable.size() == 1
                                                ? ""
                                                : " and " + (durable.size() - 1) + " more"));
    }

    /** Refuses a name that a rule would read as a pattern. */
    static GroupName literal(GroupName name) throws ApiException {
        if (name.toString().contains("*")) {
            throw ApiException.badRequest(
                    "in a rule, * matches other groups too; use /api/v1/sharing/rules or rotamq"
                            + " groups set --share");
        }
        return name;
    }

    static Map<String, String> withPatterns(GroupName name, Map<String, String> options)
            throws ApiException {
        Map<String, String> texts = new LinkedHashMap<>(options);
        texts.put("share", literal(name).share());
        texts.put("filter", name.filter());
        return texts;
    }

    static SharingRule ruleFor(GroupName name, Map<String, String> options) throws ApiException {
        return parse(withPatterns(name, options));
    }

    static SharingRule parse(Map<String, String> texts) throws ApiException {
        try {
            return SharingRule.runtime(texts);
        } catch (ConfigurationException e) {
            throw invalid(e);
        }
    }

    private static ApiException invalid(ConfigurationException e) {
        return ApiException.badRequest(
                String.valueOf(e.getMessage()).replaceFirst("^request: ", ""));
    }
}
