package io.rotamq.core.stream.gate;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The limits of a node's gates, and what they use of them together. Any shard. */
public final class GateBudget {
    /** An id takes at most 32 bytes, so all take less than a third of the memory limit. */
    private static final int LIMIT_BYTES_PER_ID = 100;

    private static final long MAX_PARKED_BYTES = 1L << 30;
    private static final long MAX_JOURNAL_BYTES = 16 << 20;
    private static final long MIN_QUEUED_BYTES = 4 << 20;

    final AtomicLong ids = new AtomicLong();
    final AtomicLong queuedBytes = new AtomicLong();
    final AtomicInteger journals = new AtomicInteger();
    private final long memory;
    private final long maxParkedBytes;

    /**
     * @param memory the node's limit for messages, in bytes
     */
    public GateBudget(long memory) {
        this(memory, MAX_PARKED_BYTES);
    }

    public GateBudget(long memory, long maxParkedBytes) {
        this.memory = memory;
        this.maxParkedBytes = maxParkedBytes;
    }

    long maxIds() {
        return memory / LIMIT_BYTES_PER_ID;
    }

    /** Of one partition, on disk. */
    long maxParkedBytes() {
        return maxParkedBytes;
    }

    /** The heap for one partition's recent checkpoints. */
    long journalBytes() {
        return Math.min(MAX_JOURNAL_BYTES, memory / 6 / Math.max(1, journals.get()));
    }

    /** Of the records that wait for their turn at a gate. */
    long maxQueuedBytes() {
        return Math.max(MIN_QUEUED_BYTES, memory / 3);
    }
}
