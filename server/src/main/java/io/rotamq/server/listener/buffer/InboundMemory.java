package io.rotamq.server.listener.buffer;

import io.netty.util.internal.PlatformDependent;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of partial packets on all loops. Peers that send most of a large packet and
 * then stall must not exhaust the buffer pool: above the limit, the connections with the oldest
 * partial packets are closed. Small buffers are not counted, which keeps the shared counter off the
 * common path. Thread-safe.
 */
public final class InboundMemory {
    /** Buffers up to this size are not counted. */
    private static final int UNCOUNTED_BYTES = 16 * 1024;

    private final long limit;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong tickets = new AtomicLong();

    /** Whether an eviction is in progress; only one runs at a time. */
    private final AtomicBoolean evicting = new AtomicBoolean();

    private final ConcurrentSkipListMap<Long, Evictable> holders = new ConcurrentSkipListMap<>();

    public InboundMemory(long limit) {
        this.limit = limit;
    }

    /** A connection that holds a partial packet. */
    public interface Evictable {
        /** Asynchronously frees the packet and closes the connection. Called on any thread. */
        void evict();
    }

    /** A limit of half of the direct memory. */
    public static InboundMemory ofThisProcess() {
        return new InboundMemory(PlatformDependent.maxDirectMemory() / 2);
    }

    /** The bytes counted for a buffer of this capacity. */
    public static int charge(int capacity) {
        return capacity <= UNCOUNTED_BYTES ? 0 : capacity;
    }

    /** One buffer grew or shrank. */
    public void add(long difference) {
        used.addAndGet(difference);
    }

    /** Registers a holder and returns its ticket. Lower tickets are evicted first. */
    public long register(Evictable holder) {
        long ticket = tickets.incrementAndGet();
        holders.put(ticket, holder);
        return ticket;
    }

    public void unregister(long ticket) {
        holders.remove(ticket);
    }

    /** Evicts the oldest holder if the total is above the limit. */
    public void evictIfOverLimit() {
        if (used.get() > limit && evicting.compareAndSet(false, true)) {
            Map.Entry<Long, Evictable> oldest = holders.pollFirstEntry();
            if (oldest == null) {
                evicting.set(false);
            } else {
                oldest.getValue().evict();
            }
        }
    }

    /** Called after an evicted holder has freed its buffer. */
    public void evictionDone() {
        evicting.set(false);
        evictIfOverLimit();
    }

    public long used() {
        return used.get();
    }

    public long limit() {
        return limit;
    }
}
