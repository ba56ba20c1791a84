package io.rotamq.server.apply;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.config.declaration.Declaration;
import io.rotamq.config.declaration.DeclaredGroup;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.apply.GroupUpdate.Existing;
import io.rotamq.server.group.conversion.GroupConversion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Matches the file's groups with the broker's, and has each created or updated. A group is
 * identified by its name, and among several of one name by its filter.
 */
final class GroupPlanner {

    private final Plan plan;
    private final AdminClient broker;
    private final List<Declaration<DeclaredGroup>> missing = new ArrayList<>();
    private final List<Existing> existing = new ArrayList<>();

    private final Set<String> namedStreams = new HashSet<>();

    GroupPlanner(Plan plan, AdminClient broker, List<Declaration<DeclaredGroup>> groups)
            throws ConfigurationException {
        this.plan = plan;
        this.broker = broker;
        Set<SubscriptionFilter> listed =
                groups.stream().map(each -> each.value().group()).collect(Collectors.toSet());
        Map<String, Long> entries =
                groups.stream()
                        .collect(
                                Collectors.groupingBy(
                                        each -> each.value().name(), Collectors.counting()));
        Map<String, List<BrokerState.Group>> byName =
                plan.state().groups().stream()
                        .collect(Collectors.groupingBy(each -> each.definition().share()));
        for (Declaration<DeclaredGroup> declared : groups) {
            DeclaredGroup wanted = declared.value();
            Optional.ofNullable(wanted.stream()).ifPresent(namedStreams::add);
            List<BrokerState.Group> named = byName.getOrDefault(wanted.name(), List.of());
            // Those that another entry has by their filter are out of the question.
            List<BrokerState.Group> candidates =
                    named.stream()
                            .filter(each ->
                                    each.definition().group().equals(wanted.group())
                                            || !listed.contains(each.definition().group()))
                            .toList();
            if (candidates.isEmpty()) {
                missing.add(declared);
            } else {
                boolean alone = entries.getOrDefault(wanted.name(), 0L) == 1;
                existing.add(new Existing(declared, choose(declared, candidates, alone), false));
            }
        }
    }

    private static BrokerState.Group choose(
            Declaration<DeclaredGroup> declared, List<BrokerState.Group> named, boolean alone)
            throws ConfigurationException {
        for (BrokerState.Group each : named) {
            if ((alone && named.size() == 1)
                    || each.definition().group().equals(declared.value().group())) {
                return each;
            }
        }
        throw declared.error(
                "filter: several groups have this name, so each is known by its filter, and the broker has %s; write such a filter, or change or delete that group by a command first"
                        .formatted(
                                named.stream().map(each -> each.definition().filter()).toList()));
    }

    /** The broker's groups that neither this file nor its configuration file has. */
    List<BrokerState.Group> unlisted() {
        Set<SubscriptionFilter> listed =
                existing.stream().map(Existing::group).collect(Collectors.toSet());
        return plan.state().groups().stream()
                .filter(each -> !each.configured() && !listed.contains(each.definition().group()))
                .toList();
    }

    void createMissing() throws ConfigurationException, AdminClient.Failed {
        GroupCreation creation = new GroupCreation(plan, broker, namedStreams);
        for (Declaration<DeclaredGroup> declared : missing) {
            GroupConversion.Outcome made = creation.create(declared);
            String stream = made.stream().name();
            // It may turn out to be the group's own, and then gets what the file says of that.
            if (!made.streamCreated()) {
                existing.add(
                        new Existing(
                                declared,
                                new BrokerState.Group(
                                        made.definition(),
                                        stream,
                                        stream,
                                        0,
                                        false,
                                        Set.of(),
                                        List.of(),
                                        false),
                                true));
            }
        }
    }

    void changeExisting() throws ConfigurationException {
        new GroupUpdate(plan).changeAll(existing);
    }

    static Map<String, String> query(SubscriptionFilter group) {
        return Map.of(
                "share", String.valueOf(group.shareName()), "filter", group.filter().toString());
    }
}
