package io.rotamq.server.cluster.folder;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.cluster.supervisor.SupervisorStatus;
import io.rotamq.cluster.supervisor.SupervisorStatus.State;

/** The state of the peers' etcd, if this node runs a member of it. */
public record EtcdMetrics(NodeServices services) implements MetricsSource {
    @Override
    public void collect(MetricsSink sink) {
        services.etcd()
                .ifPresent(etcd -> collect(sink.prefixed("rotamq_cluster_etcd_"), etcd.status()));
    }

    private static void collect(MetricsSink sink, SupervisorStatus status) {
        sink.gauge(
                "members",
                "Voting members of the peers' etcd",
                status.members().size() - status.count(State.ABSENT));
        sink.gauge(
                "members_serving", "Those of them that answer reads", status.count(State.SERVING));
        sink.counter(
                "restarts_total", "How often the local member ended or hung", status.restarts());
        sink.gauge(
                "database_bytes",
                "The size of the local member's database",
                status.databaseBytes());
    }
}
