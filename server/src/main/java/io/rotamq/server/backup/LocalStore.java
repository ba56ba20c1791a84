package io.rotamq.server.backup;

import io.rotamq.core.port.StoreException;
import io.rotamq.replication.Replication;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.raft.Replica;
import io.rotamq.replication.raft.StorePhase;
import io.rotamq.server.backup.Protocol.StoreState;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.integrity.WriteGate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A store of the cluster, as this node can contribute it to a backup. */
sealed interface LocalStore {
    StoreState state();

    WriteGate gate();

    /** Does, while writes still go on, most of what a copy would make them wait for. */
    void flush();

    /** While its gate holds back everything after the position. */
    void copy(long position, Path target);

    /**
     * All stores that a node knows of.
     *
     * @param unreplicated null if the node's own store is replicated, or it has none
     */
    static List<LocalStore> of(
            String node, @Nullable RocksDbStore unreplicated, @Nullable Replication replication) {
        List<LocalStore> stores = new ArrayList<>();
        if (unreplicated != null) {
            stores.add(new Unreplicated(node, unreplicated));
        }
        if (replication != null) {
            for (GroupRecord group : replication.groups()) {
                Replica replica = replication.votingReplica(group);
                stores.add(replica == null ? new Elsewhere(group) : new Replicated(group, replica));
            }
        }
        return stores;
    }

    record Unreplicated(String node, RocksDbStore store) implements LocalStore {
        @Override
        public StoreState state() {
            return new StoreState(
                    new GroupName.NodeStore(node).toString(), "", 1, 0, 0, true, false);
        }

        @Override
        public WriteGate gate() {
            return store.gate();
        }

        @Override
        public void flush() {
            store.flush();
        }

        @Override
        public void copy(long position, Path target) {
            store.backup(target);
        }
    }

    record Replicated(GroupRecord group, Replica replica) implements LocalStore {
        /** A follower learns of a commit with the next entry or heartbeat. */
        private static final Duration CATCH_UP = Duration.ofSeconds(5);

        @Override
        public StoreState state() {
            return new StoreState(
                    group.name().toString(),
                    group.id().toString(),
                    replica.configuration().voters().size(),
                    Math.max(0, replica.committedIndex()),
                    replica.term(),
                    replica.isLeader(),
                    replica.phase() == StorePhase.SEEDING);
        }

        @Override
        public WriteGate gate() {
            return replica.gate();
        }

        @Override
        public void flush() {
            if (replica.isLeader()) { // nobody waits for a follower
                replica.flush();
            }
        }

        @Override
        public void copy(long position, Path target) {
            if (!replica.backupAt(position, CATCH_UP, target)) {
                throw new StoreException("the replica of " + group.name() + " is not in sync");
            }
        }
    }

    /** Only reported, so that a backup knows what it lacks. */
    record Elsewhere(GroupRecord group) implements LocalStore {
        @Override
        public StoreState state() {
            return new StoreState(
                    group.name().toString(), group.id().toString(), 0, -1, 0, false, false);
        }

        @Override
        public WriteGate gate() {
            return new WriteGate();
        }

        @Override
        public void flush() {}

        @Override
        public void copy(long position, Path target) {
            throw new StoreException("there is no replica of " + group.name());
        }
    }
}
