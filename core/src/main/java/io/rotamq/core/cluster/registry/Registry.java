package io.rotamq.core.cluster.registry;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's store of slowly changing metadata, modelled on etcd: small values under keys, with
 * revisions, leases and a watch. It is never called on the publish path.
 *
 * <p>Any thread may call it, and no call blocks. Callbacks run on the registry's threads and must
 * not block. Changes are delivered one at a time, in revision order.
 */
public interface Registry {
    /** The expected revision of an unconditional write. */
    long ANY = -1;

    /** The expected revision of a key that must not exist. */
    long ABSENT = 0;

    /**
     * A key and its value.
     *
     * @param created the revision at which the key was created; unchanged by later writes
     * @param revision the revision of its latest write
     */
    record Entry(String key, String value, long created, long revision) {}

    /**
     * A put or delete, which may be conditional.
     *
     * @param value null to delete the key
     * @param expected the revision that the key must have, {@link #ANY} or {@link #ABSENT}
     * @param leased whether the key expires with this node's lease
     */
    record Write(String key, @Nullable String value, long expected, boolean leased) {
        public static Write put(String key, String value, boolean leased) {
            return new Write(key, value, ANY, leased);
        }

        public static Write remove(String key) {
            return new Write(key, null, ANY, false);
        }
    }

    /** The outcome of a {@link Write}. Exactly one method is called, once. */
    interface Answer {
        /** The write is committed, and every node's watch will report it. */
        void written(long revision);

        /** The key does not have the expected revision; {@code present} is its current entry. */
        void conflicted(@Nullable Entry present);

        /** The outcome is unknown, because of a time-out or a lost quorum. */
        void failed(String reason);
    }

    /** Receives all entries and their changes, including this node's own. */
    interface Watcher {
        /**
         * Replaces everything reported before. Called first, and again whenever changes may have
         * been missed: after a lost watch, a compaction or a restart of the registry.
         */
        void snapshot(List<Entry> entries, long revision);

        /** Reports changes in order. Those of one revision come in one call. */
        void changed(List<Change> changes, long revision);

        /** The watch is interrupted: the reported state may be stale until the next snapshot. */
        void outdated(String reason);

        /** This node's lease has expired: its leased keys are gone and must be rewritten. */
        void leaseLost();
    }

    /** A key that was written or removed. */
    sealed interface Change {
        String key();

        record Written(Entry entry) implements Change {
            @Override
            public String key() {
                return entry.key();
            }
        }

        record Removed(String key) implements Change {}
    }

    /** The registry's availability, as this node sees it. */
    sealed interface State {
        record Serving() implements State {}

        /** It does not answer, or has no quorum. */
        record Unreachable(String reason) implements State {}
    }

    /**
     * Writes one key. Writes are batched; those of one key are applied in the order of the calls.
     */
    void write(Write write, Answer answer);

    /** Reads one key, with linearizable consistency. */
    void read(String key, Reading reading);

    /** The outcome of a {@link #read}. Exactly one method is called, once. */
    interface Reading {
        void found(@Nullable Entry entry);

        void failed(String reason);
    }

    /** Starts the watch. Called once, before any other method. */
    void watch(Watcher watcher);

    State state();

    /**
     * Why the registry rejects all new values although it answers, as when its quota is used up;
     * null if it does not.
     */
    default @Nullable String writeRefusal() {
        return null;
    }
}
