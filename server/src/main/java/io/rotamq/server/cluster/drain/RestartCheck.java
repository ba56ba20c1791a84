package io.rotamq.server.cluster.drain;

import io.rotamq.cluster.supervisor.SupervisorStatus;
import io.rotamq.replication.ReplicationStatus;
import io.rotamq.replication.ReplicationStatus.NodeState;
import io.rotamq.replication.ReplicationStatus.ReplicaState;
import io.rotamq.server.monitoring.status.Membership;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the majorities that the restart of one node would cost. Another node's vote counts if it is
 * in sync, and that node runs and does not drain, since a drained node is about to stop.
 */
final class RestartCheck {
    /** With fewer voters, each is needed for the majority. */
    private static final int SPARES_ONE = 3;

    private static final int NAMED_GROUPS = 3;

    private final String node;
    private final Map<String, String> health;
    private final List<String> obstacles = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /**
     * @param obstacles what will pass, or can be repaired
     * @param warnings what holds for every restart in this cluster
     */
    record Result(List<String> obstacles, List<String> warnings) {}

    private RestartCheck(String node, Map<String, String> health) {
        this.node = node;
        this.health = health;
    }

    /**
     * @param health of the nodes that have replied
     */
    static Result of(Membership cluster, Map<String, String> health) {
        RestartCheck check = new RestartCheck(cluster.node(), health);
        cluster.replicationStatus().ifPresentOrElse(check::raftGroups, check::oneReplica);
        cluster.supervisedEtcd().ifPresent(check::etcd);
        if (cluster.supervisedEtcd().isEmpty()
                && cluster.status().filter(now -> !now.etcd().serving()).isPresent()) {
            check.obstacles.add("etcd cannot be reached");
        }
        return new Result(List.copyOf(check.obstacles), List.copyOf(check.warnings));
    }

    private void oneReplica() {
        warnings.add(
                "with one replica, what stays on %s is unavailable until it is back"
                        .formatted(node));
    }

    private void raftGroups(ReplicationStatus status) {
        long nodes =
                status.nodes().stream().filter(each -> each.state() != NodeState.REMOVED).count();
        if (status.replicas() == 1) {
            oneReplica();
            return;
        }
        boolean neverSpares = Math.min(status.replicas(), nodes) < SPARES_ONE;
        Map<String, List<String>> groupsByCause = new LinkedHashMap<>();
        for (ReplicationStatus.Group group : status.groups()) {
            Map<String, String> missing = new TreeMap<>();
            List<String> voters = new ArrayList<>();
            for (ReplicationStatus.Member each : group.replicas()) {
                // A node with a new disk has two replicas for a while, of which neither counts.
                missing.merge(
                        each.node(),
                        problem(each.node(), problem(each.state())),
                        (a, b) -> a.isEmpty() ? b : a);
                if (each.state() != ReplicaState.REBUILDING) {
                    voters.add(each.node());
                }
            }
            if (losesMajority(voters, missing)) {
                String cause = neverSpares ? "there are only two replicas" : cause(missing);
                groupsByCause.computeIfAbsent(cause, _ -> new ArrayList<>()).add(group.name());
            }
        }
        groupsByCause.forEach((cause, groups) ->
                (neverSpares ? warnings : obstacles).add(losing(groups) + ", because " + cause));
    }

    private void etcd(SupervisorStatus status) {
        Map<String, String> missing = new TreeMap<>();
        status.members()
                .forEach(each ->
                        missing.put(
                                each.peer().name(),
                                problem(each.peer().name(), problem(each.state()))));
        if (!losesMajority(missing.keySet().stream().filter(status::hasVoter).toList(), missing)) {
            return;
        }
        if (missing.size() < SPARES_ONE) {
            warnings.add("etcd would lose its majority, because it has fewer than three members");
        } else {
            obstacles.add("etcd would lose its majority, because " + cause(missing));
        }
    }

    /**
     * @param missing by node, why its vote does not count; empty if it does
     */
    private boolean losesMajority(List<String> voters, Map<String, String> missing) {
        long left =
                voters.stream()
                        .filter(each -> !each.equals(node) && "".equals(missing.get(each)))
                        .count();
        return voters.contains(node) && left <= voters.size() / 2;
    }

    private String cause(Map<String, String> missing) {
        String named =
                missing.entrySet().stream()
                        .filter(each -> !each.getKey().equals(node) && !each.getValue().isEmpty())
                        .map(each -> each.getKey() + " " + each.getValue())
                        .collect(Collectors.joining(" and "));
        return named.isEmpty() ? "a replica is missing" : named;
    }

    /** The state of a node explains that of its replicas. */
    private String problem(String other, String ofReplica) {
        String state = Objects.requireNonNullElse(health.get(other), "down").split(":", 2)[0];
        return switch (state) {
            case "ready", "degraded" -> ofReplica;
            case "failed" -> "has failed";
            default -> "is " + state;
        };
    }

    private static String problem(ReplicaState state) {
        return switch (state) {
            case IN_SYNC -> "";
            case LAGGING, DOWN -> "is not in sync";
            case REBUILDING -> "is rebuilding its replica";
        };
    }

    private static String problem(SupervisorStatus.State state) {
        return switch (state) {
            case SERVING -> "";
            case WAITING, DOWN -> "has no serving member";
            case ABSENT -> "is not a member";
        };
    }

    private static String losing(List<String> groups) {
        String names = String.join(", ", groups.subList(0, Math.min(NAMED_GROUPS, groups.size())));
        if (groups.size() == 1) {
            return "the Raft group %s would lose its majority".formatted(names);
        }
        return "the Raft groups %s%s would lose their majority"
                .formatted(
                        names,
                        groups.size() > NAMED_GROUPS
                                ? " and " + (groups.size() - NAMED_GROUPS) + " more"
                                : "");
    }
}
