package io.rotamq.core.port;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A durable key-value store with several kinds of entries. Keys of a kind sort as unsigned bytes.
 *
 * <p>A {@link Commit} is notified once its batch would survive a crash. Batches are atomic, and are
 * applied and notified in the order of submission. Any thread may call {@code write}, {@code read}
 * and {@code get}, which do not wait for the disk. Their callbacks run on the store's threads and
 * must neither block nor write. After the store is closed, they may run on the caller's thread.
 */
public interface Store {
    /** The kinds of entries. The labels are stored on disk and never change. */
    enum Kind {
        SESSION("session"),
        SUBSCRIPTION("subscription"),
        /** Messages, each stored once however many sessions and groups refer to it. */
        MESSAGE("message"),
        /** Messages queued for a session or in flight to it. */
        DELIVERY("delivery"),
        /** QoS 2 publishes of a session that await their PUBREL. */
        INBOUND("inbound"),
        /** Retained messages that are still to be sent to a subscription. */
        REPLAY("replay"),
        RETAINED("retained"),
        /** Messages queued for a group. */
        BACKLOG("backlog"),
        /** Settings that were changed at run time. */
        RULE("rule"),
        /** Counters and format versions of the store's users. */
        META("meta"),
        /** Records of logs, written through {@link Log}, and the pages of long queues. */
        LOG("log"),
        /** Cursors and epochs of logs; written only through {@link Log}. */
        CURSOR("cursor");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    /** Receives the outcome of a batch, once. The batch may then be reused. */
    interface Commit {
        void committed();

        void failed(Failure failure);

        /** How many clients may be waiting for it; a hint for batching. */
        default int waiters() {
            return 1;
        }
    }

    /** Why a batch was not committed, or a read not answered. */
    record Failure(Cause cause, String message) {
        /** The cause of a failure, which tells whether the batch may have been stored. */
        public enum Cause {
            /** Nothing of it was stored: the disk is nearly full. */
            NEARLY_FULL,
            /**
             * Nothing of it was stored: the store was closed, or had failed before. A read may work
             * if it is repeated.
             */
            CLOSED,
            /** The disk failed: after a restart the batch is either complete or absent. */
            UNKNOWN
        }
    }

    /** Which writes the store accepts. */
    sealed interface State {
        /** Accepts all writes. */
        record Accepting() implements State {}

        /**
         * Accepts only batches that delete or are {@linkplain Batch#essential() essential}, until
         * there is space again.
         */
        record NearlyFull(long freeBytes, long reserve) implements State {}

        /**
         * The store lacks a quorum, or its disk any space: batches wait, and nothing new should be
         * accepted.
         */
        record Unavailable(String reason) implements State {}

        /** Accepts nothing until the broker is restarted. */
        record Failed(String reason) implements State {}
    }

    /** Receives entries in key order, and may keep the arrays. */
    interface Visitor {
        void entry(byte[] key, byte[] value);
    }

    /** Receives the progress of a {@link #forEach}, periodically and at the end. */
    interface Progress {
        Progress NONE = (kind, done, estimate) -> {};

        /**
         * Reports the number of entries visited.
         *
         * @param estimate the estimated total, at least {@code done}; exact at the end
         */
        void seen(Kind kind, long done, long estimate);
    }

    /** An entry that was read. */
    record Entry(byte[] key, byte[] value) {}

    /** Receives the result of a read. Called once. */
    interface Reading {
        /**
         * The entries that were read.
         *
         * @param more whether the range has more entries than were requested
         */
        void read(List<Entry> entries, boolean more);

        void failed(Failure failure);
    }

    /**
     * Submits a batch, which the store owns until {@code commit} is called. Blocks only if the
     * write queue is full: see {@link #queuedBytes()}.
     */
    void write(Batch batch, Commit commit);

    /**
     * Visits a snapshot of all entries of a kind on the caller's thread, for recovery and
     * inspection.
     *
     * @throws StoreException when they cannot be read
     */
    void forEach(Kind kind, Visitor visitor, Progress progress);

    /** Visits all entries of a kind. */
    default void forEach(Kind kind, Visitor visitor) {
        forEach(kind, visitor, Progress.NONE);
    }

    /**
     * Reads a range of entries in key order. Sees every batch that was reported as committed before
     * the call.
     *
     * @param to the exclusive end; {@code null} for the end of the kind
     * @param max the most entries to return
     */
    void read(Kind kind, byte[] from, byte @Nullable [] to, int max, Reading reading);

    /** Reads the entries that have these keys, in their order, without those that do not exist. */
    void get(Kind kind, List<byte[]> keys, Reading reading);

    /** The current state; cheap enough to call for each message. */
    State state();

    /**
     * Bytes submitted but not committed. Writers must slow down long before this reaches {@link
     * #queueLimit()}, at which {@link #write} blocks.
     */
    long queuedBytes();

    /** The bound of {@link #queuedBytes()}. */
    long queueLimit();

    /**
     * The disk space that was free beyond the reserve at the latest check; negative while the store
     * is nearly full.
     */
    default long spareBytes() {
        return Long.MAX_VALUE;
    }

    /**
     * Whether it may delay its next commit to collect more writes. A writer then gains nothing by
     * batching them itself.
     */
    default boolean isCollecting() {
        return false;
    }
}
