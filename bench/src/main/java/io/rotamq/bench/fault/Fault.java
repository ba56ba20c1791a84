package io.rotamq.bench.fault;

import java.time.Duration;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** What a round does to the cluster. */
enum Fault {
    /** SIGKILL of one node, which restarts after a while. */
    KILL,
    /** SIGSTOP of one node, and SIGCONT after a while. */
    PAUSE,
    /** One node loses both peers and etcd. */
    PARTITION,
    /** One node loses one or both peers, but keeps its lease in etcd. */
    PARTIAL_PARTITION,
    /** One node dies with its disk. The others must deliver everything before it is replaced. */
    WIPE,
    /** SIGTERM and restart of each node in turn. */
    ROLLING_RESTART,
    /** SIGKILL of all nodes at once. */
    KILL_ALL,
    /** SIGKILL of etcd, which restarts after a while. */
    ETCD_OUTAGE,
    /** The same, but etcd restarts empty. */
    ETCD_WIPE,
    /** SIGKILL of the etcd children of one or two nodes, twice. Their nodes restart them. */
    ETCD_CHILD_KILL,
    /** SIGSTOP of the etcd children of one or two nodes. SIGCONT may follow, or their nodes act. */
    ETCD_CHILD_FREEZE,
    /** etcd and one node die with their disks, while two nodes keep running. */
    ETCD_AND_DISK_WIPE,
    /** SIGKILL of everything. etcd restarts empty, and one node is late. */
    KILL_ALL_ETCD_WIPE,
    /** The same, and one node, which may be the late one, restarts empty too. */
    KILL_ALL_ETCD_AND_DISK_WIPE,
    /** Everything stops, and the nodes restart with another {@code cluster.prefix}. */
    NEW_PREFIX,
    /** Two disks are lost. The cluster is restored from the third node's old data directory. */
    RESTORE_DIRECTORY,
    /** Two disks are lost and replaced. The third node keeps running, and is told to recover. */
    LOST_MAJORITY,
    /**
     * All disks are lost after a backup under traffic, of one node or of each. It is restored on
     * that node or another.
     */
    RESTORE_BACKUP,
    /**
     * The stream gets another number of slots, and one node or all die while its partitions move.
     */
    MOVE_PARTITIONS,
    /** One bit flips in the Raft log of a stopped node. */
    LOG_DAMAGE,
    /** Another program takes every free byte of one node's disk for a while. */
    DISK_FULL,
    /** The same on all nodes. */
    ALL_DISKS_FULL,
    /** One node's clock is days ahead or behind for a while, and the node may restart meanwhile. */
    CLOCK_JUMP,
    /** The owner of a long key_shared backlog restarts, and stops again while that returns. */
    REPEATED_HAND_OVER,
    /** Each sync of one node and of its etcd takes up to a second. */
    SLOW_DISK,
    /** No sync of one node or of its etcd returns for a while. */
    FROZEN_DISK,
    /** The syncs of all nodes are equally slow. */
    ALL_DISKS_SLOW,
    /** One node and its etcd get a twentieth of a core. */
    STARVED_CPU,
    /** One node is drained, stopped and started again. */
    DRAIN;

    /**
     * How long it lasts: for most, from shorter than an election to longer than the lease and the
     * adoption delay.
     */
    Duration drawHold(RandomGenerator random) {
        return Duration.ofMillis(
                switch (this) {
                    // After a longer outage the running nodes retry etcd slowly, so an empty node
                    // can beat them.
                    case ETCD_AND_DISK_WIPE -> random.nextInt(500, 16_000);
                    // A node must be slow for some seconds before it hands over its leadership.
                    case SLOW_DISK, ALL_DISKS_SLOW, STARVED_CPU -> random.nextInt(8_000, 12_000);
                    // Up to longer than a publish waits for its commit.
                    case FROZEN_DISK -> random.nextInt(4_000, 18_000);
                    default -> random.nextInt(500, 7_000);
                });
    }

    /** Whether it is repaired after its hold, and not as soon as its steps are done. */
    boolean lasts() {
        return switch (this) {
            case KILL,
                    PAUSE,
                    PARTITION,
                    PARTIAL_PARTITION,
                    ETCD_OUTAGE,
                    ETCD_WIPE,
                    ETCD_AND_DISK_WIPE,
                    ETCD_CHILD_KILL,
                    ETCD_CHILD_FREEZE,
                    DISK_FULL,
                    ALL_DISKS_FULL,
                    CLOCK_JUMP,
                    SLOW_DISK,
                    FROZEN_DISK,
                    ALL_DISKS_SLOW,
                    STARVED_CPU ->
                    true;
            default -> false;
        };
    }

    /** Whether its node is chosen by an {@link Aim}. */
    boolean isAimed() {
        return this == SLOW_DISK || this == FROZEN_DISK || this == STARVED_CPU || this == DRAIN;
    }

    boolean delaysSyncs() {
        return this == SLOW_DISK || this == FROZEN_DISK || this == ALL_DISKS_SLOW;
    }

    boolean needsSupervisedEtcd() {
        return this == ETCD_CHILD_KILL || this == ETCD_CHILD_FREEZE;
    }

    /** Whether the repair may undo what was acknowledged shortly before the fault. */
    boolean losesLatestWrites() {
        return this == RESTORE_DIRECTORY || this == RESTORE_BACKUP || this == LOST_MAJORITY;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
