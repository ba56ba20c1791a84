package io.rotamq.server.doctor;

import io.rotamq.replication.ReplicationStatus;
import io.rotamq.server.monitoring.resources.DownNodes.Down;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Judges what the nodes of a running cluster report about themselves. */
final class ClusterChecks {
    static final String SYNCHRONISE = "synchronise the clocks, as with timedatectl set-ntp true";

    /** Of two retained messages within this time, the older could win. */
    private static final long MAX_SKEW_MILLIS = 1_000;

    private ClusterChecks() {}

    static Finding health(String node, String health) {
        return health.equals("ready")
                ? Finding.ok("health", health).on(node)
                : Finding.warning(
                                "health",
                                health,
                                "correct the other findings first; then see this node's log")
                        .on(node);
    }

    /** {@code silent} are the nodes that did not answer the checks. */
    static List<Finding> nodes(List<Down> down, List<String> silent) {
        List<Finding> findings = new ArrayList<>();
        for (Down each : down) {
            String text =
                    each.since() == null
                            ? "has not been seen since the asked node started"
                            : "is down since " + each.since();
            String fix =
                    "start it, and run rotamq doctor FOLDER there if it fails. If it is gone for"
                            + " good, run rotamq cluster remove "
                            + each.node();
            findings.add(Finding.error("nodes", text, fix).on(each.node()));
        }
        silent.stream()
                .filter(node -> down.stream().noneMatch(each -> each.node().equals(node)))
                .map(node ->
                        Finding.warning("nodes", "was not checked: it is busy", "try again")
                                .on(node))
                .forEach(findings::add);
        return findings;
    }

    /**
     * Reports only what the time of the request cannot explain.
     *
     * @param clocks as each node read its own, between {@code asked} and {@code answered} here
     */
    static List<Finding> clocks(Map<String, Long> clocks, long asked, long answered, String local) {
        List<Finding> findings = new ArrayList<>();
        clocks.forEach((node, time) -> {
            long skew = time - Math.clamp(time, asked, Math.max(asked, answered));
            if (Math.abs(skew) > MAX_SKEW_MILLIS) {
                String text =
                        "its clock is at least %d s %s that of %s"
                                .formatted(
                                        Math.abs(skew) / 1000,
                                        skew > 0 ? "ahead of" : "behind",
                                        local);
                findings.add(Finding.warning("clocks", text, SYNCHRONISE).on(node));
            }
        });
        String precision = Math.ceilDiv(MAX_SKEW_MILLIS + answered - asked, 1000) + " s";
        return findings.isEmpty()
                ? List.of(Finding.ok("clocks", "the clocks agree to within " + precision))
                : findings;
    }

    static Finding versions(Map<String, String> byNode) {
        Set<String> versions = Set.copyOf(byNode.values());
        return versions.size() == 1
                ? Finding.ok("versions", "all nodes run " + versions.iterator().next())
                : Finding.warning(
                        "versions",
                        "the nodes differ, so new features are off: " + byNode,
                        "finish the upgrade, one node at a time");
    }

    static Finding replicas(Optional<ReplicationStatus> replication) {
        if (replication.isEmpty() || replication.get().replicas() < 3) {
            return Finding.warning(
                    "replicas",
                    "with fewer than three replicas, a node's messages are unavailable while it is"
                            + " down",
                    "run three nodes with cluster.replicas: 3");
        }
        ReplicationStatus status = replication.get();
        String fix = "start the nodes that are down; rotamq cluster status shows the progress";
        if (!status.leaderless().isEmpty()) {
            return Finding.error(
                    "replicas", "no leader for " + String.join(", ", status.leaderless()), fix);
        }
        if (!status.underReplicated().isEmpty()) {
            return Finding.warning(
                    "replicas",
                    "too few in sync for " + String.join(", ", status.underReplicated()),
                    fix);
        }
        return Finding.ok(
                "replicas",
                "%d Raft groups have %d replicas in sync"
                        .formatted(status.groups().size(), status.replicas()));
    }
}
