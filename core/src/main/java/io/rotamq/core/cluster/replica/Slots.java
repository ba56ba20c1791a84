package io.rotamq.core.cluster.replica;

import io.rotamq.core.port.Logs;
import io.rotamq.core.port.Store;
import org.jspecify.annotations.Nullable;

/**
 * The replicated stores that hold the partitions of all streams. Only a slot's leader reads and
 * writes it. Thread-safe; no method blocks.
 */
public interface Slots {
    /**
     * One term of this node as a slot's leader. The store and its logs share one commit order and
     * hold all that earlier leaders committed. When the term ends they fail for good; of the writes
     * that were pending, the next leader finds a prefix.
     *
     * @param epoch above that of every earlier leader of the slot
     */
    record Leadership(int slot, long epoch, Store store, Logs logs) {}

    /** Called on one thread, in order. It may open logs, but must not wait for a commit. */
    interface Listener {
        void elected(Leadership leadership);

        /**
         * The slot is about to move in an orderly way, and still commits: stop appending, save
         * cursors, then run {@code done} on any thread. The wait for that is bounded.
         */
        default void resigning(Leadership leadership, Runnable done) {
            done.run();
        }

        /** Follows each {@link #elected}, before the next of the slot. Writes may fail earlier. */
        void revoked(Leadership leadership);

        /** {@link #leader} has a new value. */
        void leaderChanged(int slot, @Nullable String node);
    }

    /** Makes this node take part, creating the slots if the cluster has none. Called once. */
    void start(Listener listener);

    /**
     * The number of slots over which a stream without a slot map is spread. It never changes; 0
     * until known, at the listener's first call.
     */
    int count();

    /** How many slots the cluster may have, which an operator can raise. */
    default int limit() {
        return count();
    }

    /**
     * The slots that streams use. Others are not created, since even an idle one costs heartbeats.
     *
     * @param first how many, counted from slot 0
     * @param unmapped some stream has no slot map, so it needs the first {@link #count} too
     */
    record Demand(int first, boolean unmapped) {
        /** What applies until {@link #require} is called. */
        public static final Demand UNMAPPED = new Demand(0, true);
    }

    /** Creates the missing slots in the background. None is ever removed. */
    default void require(Demand demand) {}

    /** A hint at the node that leads a slot: it may be outdated, or not yet elected there. */
    @Nullable String leader(int slot);
}
