package io.rotamq.server.backup;

import io.rotamq.replication.raft.Replica;
import io.rotamq.server.backup.Protocol.Report;
import io.rotamq.server.backup.Protocol.StoreState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The position of every store at one moment, and the node that copies it.
 *
 * <p>While all nodes are paused, none applies an entry beyond the highest that one of them has
 * reported as committed, so nothing up to those positions can be the effect of something after
 * them. The copies are therefore what a power cut of all nodes would have left.
 *
 * @param known the names of all stores that were reported, also without a replica
 * @param warnings why this is not such a state, or not all of one; empty if it is
 */
record Cut(List<Part> parts, Set<String> known, List<String> warnings) {

    record Part(String name, long position, String source) {}

    private record Host(String node, StoreState state) {}

    /**
     * @param silent the nodes that have not reported
     * @param preferred copies whatever it has an in-sync replica of; empty if no node should
     */
    static Cut of(Map<String, Report> reports, List<String> silent, String preferred) {
        Map<String, List<Host>> byStore = new TreeMap<>();
        reports.forEach((node, report) -> {
            for (StoreState store : report.stores()) {
                byStore.computeIfAbsent(store.name(), _ -> new ArrayList<>())
                        .add(new Host(node, store));
            }
        });
        List<Part> parts = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        List<String> unsure = new ArrayList<>();
        byStore.forEach((name, all) -> {
            List<Host> hosts = hostsAmong(all);
            if (hosts.isEmpty()) {
                missing.add(name);
                return;
            }
            boolean current = isCurrent(hosts);
            parts.add(part(hosts, current ? preferred : ""));
            if (!current) {
                unsure.add(name);
            }
        });
        if (byStore.values().stream()
                .flatMap(List::stream)
                .anyMatch(host -> !host.state().isReplicated())) {
            silent.stream()
                    .map(node -> "node-" + node)
                    .filter(name -> !byStore.containsKey(name))
                    .forEach(missing::add);
        }
        return new Cut(parts, byStore.keySet(), warnings(missing, unsure, silent));
    }

    /** A node that no longer replicates its store leaves outdated replicas of it behind. */
    private static List<Host> hostsAmong(List<Host> all) {
        boolean replicated = all.stream().allMatch(host -> host.state().isReplicated());
        return all.stream()
                .filter(host -> host.state().isHosted())
                .filter(host -> host.state().isReplicated() == replicated)
                .toList();
    }

    /** Whether the leader is paused, and a majority confirms that it has no successor. */
    private static boolean isCurrent(List<Host> hosts) {
        List<StoreState> states = hosts.stream().map(Host::state).toList();
        return states.stream()
                .filter(leader -> leader.leads() && !leader.seeding())
                .filter(leader -> 2 * states.size() > leader.voters())
                .anyMatch(leader ->
                        states.stream()
                                .allMatch(each ->
                                        each.group().equals(leader.group())
                                                && each.term() <= leader.term()));
    }

    private static Part part(List<Host> hosts, String preferred) {
        Host ahead =
                hosts.stream()
                        .max(Comparator.comparingLong(host -> host.state().position()))
                        .orElseThrow();
        StoreState store = ahead.state();
        boolean inSync =
                hosts.stream()
                        .filter(host -> host.node().equals(preferred))
                        .anyMatch(host ->
                                store.position() - host.state().position() <= Replica.IN_SYNC_LAG);
        return new Part(store.name(), store.position(), inSync ? preferred : ahead.node());
    }

    private static List<String> warnings(
            List<String> missing, List<String> unsure, List<String> silent) {
        String cause =
                silent.isEmpty()
                        ? ""
                        : " (down or starting: %s)".formatted(String.join(", ", silent));
        List<String> warnings = new ArrayList<>();
        if (!missing.isEmpty()) {
            warnings.add(
                    "the backup lacks %s, which no node that took part has%s"
                            .formatted(String.join(", ", missing), cause));
        }
        if (!unsure.isEmpty()) {
            warnings.add(
                    "the backup may lack messages of %s, for which no leader with a majority took part%s"
                            .formatted(String.join(", ", unsure), cause));
        }
        return warnings;
    }

    /** The positions of the stores that a node copies. */
    Map<String, Long> positionsAt(String node) {
        Map<String, Long> positions = new HashMap<>();
        parts.stream()
                .filter(part -> part.source().equals(node))
                .forEach(part -> positions.put(part.name(), part.position()));
        return positions;
    }
}
