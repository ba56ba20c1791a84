package io.rotamq.bench.fault;

import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Node;
import java.util.List;
import java.util.SplittableRandom;

/** The role of the node that a fault hits. Which node has it is known only when a round begins. */
enum Aim {
    STREAM_LEADER("the stream's leader"),
    ETCD_LEADER("etcd's leader"),
    FOLLOWER("a follower");

    private final String label;

    Aim(String label) {
        this.label = label;
    }

    /** Two times in three the stream's leader, on which the other nodes' clients depend most. */
    static Aim of(long seed) {
        return switch (new SplittableRandom(seed).nextInt(6)) {
            case 0 -> ETCD_LEADER;
            case 1 -> FOLLOWER;
            default -> STREAM_LEADER;
        };
    }

    /** No node leads an external etcd. */
    Aim within(Testbed testbed) {
        return this == ETCD_LEADER && testbed.etcd() instanceof Etcd.External
                ? STREAM_LEADER
                : this;
    }

    /** Of a stream in several slots, the leader has most partitions, and the follower fewest. */
    int find(Testbed testbed) {
        List<Node> nodes = testbed.nodes();
        return nodes.indexOf(
                switch (this) {
                    case STREAM_LEADER -> Cluster.byLeadership(nodes, testbed.stream()).getLast();
                    case FOLLOWER -> Cluster.byLeadership(nodes, testbed.stream()).getFirst();
                    case ETCD_LEADER -> ((SupervisedEtcd) testbed.etcd()).leader();
                });
    }

    @Override
    public String toString() {
        return label;
    }
}
