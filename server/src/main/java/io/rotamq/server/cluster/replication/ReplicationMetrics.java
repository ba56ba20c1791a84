package io.rotamq.server.cluster.replication;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.replication.ReplicationStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The gauges of one scrape. Only a group's leader reports its lag, so that none is duplicated. */
public record ReplicationMetrics(String node, ReplicationStatus status) implements MetricsSource {
    @Override
    public void collect(MetricsSink sink) {
        List<ReplicationStatus.Group> led =
                status.groups().stream().filter(group -> group.leader().equals(node)).toList();
        long rebuilding =
                status.groups().stream()
                        .flatMap(group -> group.replicas().stream())
                        .filter(replica ->
                                replica.state() == ReplicationStatus.ReplicaState.REBUILDING)
                        .count();
        sink.gauge(
                "rotamq_replication_groups", "Raft groups in the cluster", status.groups().size());
        sink.gauge("rotamq_replication_groups_led", "Raft groups that this node leads", led.size());
        sink.gauge(
                "rotamq_replication_groups_under_replicated",
                "Raft groups with fewer replicas in sync than cluster.replicas",
                status.underReplicated().size());
        sink.gauge(
                "rotamq_replication_groups_leaderless",
                "Raft groups without a leader",
                status.leaderless().size());
        sink.gauge(
                "rotamq_replication_replicas_rebuilding",
                "Replicas that are being copied to a node",
                rebuilding);
        sink.gauge(
                "rotamq_replication_replicas_set_aside",
                "Damaged replicas that this node keeps in replication/damaged",
                status.setAside().size());
        for (ReplicationStatus.Group group : led) {
            // A wiped node is listed twice until its old replica is replaced.
            Map<String, Long> lag = new TreeMap<>();
            group.replicas()
                    .forEach(replica -> lag.merge(replica.node(), replica.lag(), Math::max));
            lag.values().removeIf(entries -> entries < 0);
            lag.forEach((replica, entries) ->
                    sink.with("group", group.name())
                            .with("replica", replica)
                            .gauge(
                                    "rotamq_replication_lag_entries",
                                    "Committed log entries that a replica is behind",
                                    entries));
        }
    }
}
