package io.rotamq.core.durablegroup.memory;

import java.util.stream.Stream;

/**
 * The heap for all durable groups of a node. Each purpose has a fixed part, so that keys which fail
 * for a day leave the other keys their read-ahead. Any thread.
 */
public final class DispatchBudget {
    /** A small limit for queued messages is no reason to slow the durable groups down. */
    private static final long MIN_BYTES = 32 << 20;

    final HeapPool readAhead;
    final HeapPool delayedKeys;
    final HeapPool givenUpKeys;
    final HeapPool cursors;
    final HeapPool parkedJobs;

    private final long capacity;

    public DispatchBudget(long bytes) {
        capacity = bytes;
        readAhead = new HeapPool(bytes / 8 * 3);
        delayedKeys = new HeapPool(bytes / 4);
        givenUpKeys = new HeapPool(bytes / 8);
        cursors = new HeapPool(bytes / 8);
        parkedJobs = new HeapPool(bytes / 8);
    }

    /** The budget of a node with that {@code limits.memory}. */
    public static DispatchBudget of(long memory) {
        return new DispatchBudget(Math.max(MIN_BYTES, memory / 2));
    }

    public long capacity() {
        return capacity;
    }

    /** In bytes, as estimated. */
    public long used() {
        return Stream.of(readAhead, delayedKeys, givenUpKeys, cursors, parkedJobs)
                .mapToLong(HeapPool::used)
                .sum();
    }
}
