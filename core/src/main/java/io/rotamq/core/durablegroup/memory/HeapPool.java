package io.rotamq.core.durablegroup.memory;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Bytes of heap that the groups of a node share for one purpose. Any thread. */
public final class HeapPool {
    /** An account reports in steps of this size, so that shards rarely write to the counter. */
    private static final int REPORTED_BYTES = 4_096;

    private final long capacity;
    private final AtomicLong used = new AtomicLong();
    private final AtomicInteger holders = new AtomicInteger();

    HeapPool(long capacity) {
        this.capacity = capacity;
    }

    long capacity() {
        return capacity;
    }

    long used() {
        return used.get();
    }

    Account open() {
        return new Account();
    }

    /** What one group has of the pool. Owned by its shard. */
    final class Account {
        private long bytes;
        private long reported;

        long bytes() {
            return bytes;
        }

        void add(long change) {
            set(bytes + change);
        }

        void set(long next) {
            assert next >= 0;
            bytes = next;
            if (Math.abs(next - reported) >= REPORTED_BYTES || (next == 0 && reported > 0)) {
                used.addAndGet(next - reported);
                holders.addAndGet(Long.signum(next) - Long.signum(reported));
                reported = next;
            }
        }

        /** What no group has; negative if the pool is overdrawn. */
        long free() {
            return capacity - used();
        }

        /** An equal part for each group that uses the pool, this one included. */
        long fairShare() {
            return capacity / Math.max(1, holders.get() + (reported == 0 ? 1 : 0));
        }
    }
}
