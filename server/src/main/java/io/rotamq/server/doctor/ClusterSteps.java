package io.rotamq.server.doctor;

import static io.rotamq.server.doctor.UpgradeStep.step;
import static io.rotamq.server.doctor.UpgradeStep.when;

import io.rotamq.config.peers.PeerSettings;
import java.util.List;
import java.util.stream.Stream;

/** The upgrade steps for clusters. */
final class ClusterSteps {
    private static final String REPLICAS = "cluster.replicas";

    static final List<UpgradeStep> ALL =
            List.of(
                    step(
                                    "default-replicas",
                                    "Run a cluster without `cluster.replicas`, on your own etcd"
                                            + " without `cluster.peers`, or with two peers",
                                    """
                                    The default is now 3. To keep what you have, set `cluster.replicas` to 1, or
                                    to 2 for two peers, which do not start without it
                                    """)
                            .shownBy(node -> unstatedReplicas(node.settings())),
                    step(
                                    "one-replica",
                                    "Run a cluster with one replica",
                                    """
                                    Stop all nodes before you upgrade them, or first [raise the
                                    replicas](replication.md) on 1.2.0. Clients get in once all nodes are back. From
                                    then on, a dead node's clients are refused, and plain `key_shared` groups may wait
                                    for it, until it returns or you run `rotamq cluster remove NODE --force`
                                    """)
                            .shownBy(node -> oneReplica(node.settings())),
                    step(
                                    "cluster-storage",
                                    "Set `storage.enabled: false` on a node of a cluster",
                                    """
                                    Remove it, and give the node a data directory. Clean sessions and their plain
                                    groups still write nothing to it
                                    """)
                            .shownBy(node -> withoutStore(node.settings())),
                    step(
                                    "silent-key-owner",
                                    "Watch `rotamq_cluster_lanes_unheard_total`",
                                    """
                                    Remove it from your alerts. A plain `key_shared` group now waits for a silent
                                    node, and no longer gives up its order after 5 s
                                    """)
                            .onlyIf(node -> node.settings().isOn("cluster.enabled")));

    private ClusterSteps() {}

    private static Stream<String> unstatedReplicas(WrittenSettings settings) {
        int peers = settings.get(PeerSettings.PEERS).size();
        return inCluster(
                settings,
                !settings.isWritten(REPLICAS) && (peers == 0 || peers == 2),
                "cluster.enabled");
    }

    /** That was the default without peers. A single peer has nobody to be upgraded with. */
    private static Stream<String> oneReplica(WrittenSettings settings) {
        return settings.isWritten(REPLICAS)
                ? inCluster(settings, settings.shown(REPLICAS).equals("1"), REPLICAS)
                : inCluster(
                        settings, settings.get(PeerSettings.PEERS).isEmpty(), "cluster.enabled");
    }

    private static Stream<String> withoutStore(WrittenSettings settings) {
        return inCluster(settings, !settings.isOn("storage.enabled"), "storage.enabled");
    }

    private static Stream<String> inCluster(WrittenSettings settings, boolean found, String key) {
        return when(found && settings.isOn("cluster.enabled"), settings.describe(key));
    }
}
