package io.rotamq.core.memory;

import io.rotamq.core.memory.budget.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Longest-queue drop across all shards. A pass finds the max-min fair share, the size to which the
 * largest queues must shrink for all to be within their {@linkplain MemoryBudget#quota quota}, and
 * trims them to it. The share is computed as if every queue could shrink, so one that cannot never
 * shifts its loss to smaller ones. Any thread.
 */
public final class MemoryReclaimer implements MemoryBudget.Listener {
    /** A pass visits every session, so it takes growth by this fraction of the limit. */
    private static final int GROWTH = 64;

    /** The share is lowered in steps of this fraction. */
    private static final int STEP = 32;

    /** The backlogs and sessions of one shard; used only in tasks given to {@link #execute}. */
    public interface Queues {
        /** Posts a task to the shard; any thread. */
        void execute(Runnable task);

        /** Reports the bytes that each holds. */
        void measure(LongConsumer sizes);

        /** Applies the overflow policy of each that holds more than {@code share} bytes. */
        void trim(long share);
    }

    private final MemoryBudget memory;
    private final List<? extends Queues> shards;
    private final AtomicBoolean running = new AtomicBoolean();

    /** Whether the next tick starts a pass. */
    private final AtomicBoolean due = new AtomicBoolean();

    /** Lowest use seen since the last pass. Unset at first, so that recovery is not growth. */
    private final AtomicLong baseline = new AtomicLong(Long.MAX_VALUE);

    public MemoryReclaimer(MemoryBudget memory, List<? extends Queues> shards) {
        this.memory = memory;
        this.shards = shards;
    }

    @Override
    public void queued() {
        long used = memory.used();
        long growth = used - baseline.get();
        if (growth < 0) {
            baseline.set(used);
        } else if (growth > memory.limit() / GROWTH) {
            start();
        }
    }

    @Override
    public void refused() {
        due.set(true);
    }

    /** Full memory does not grow, so refusals start a pass too: at most one per tick. */
    public void tick() {
        if (due.getAndSet(false)) {
            start();
        }
    }

    private void start() {
        long used = memory.used();
        if (!exceedsQuota(used, used)) {
            return;
        }
        if (running.compareAndSet(false, true)) {
            new Round(Long.MAX_VALUE).measure();
        } else {
            // The running pass may already have visited the queue that grew.
            due.set(true);
        }
    }

    private boolean exceedsQuota(long held, long used) {
        return held > memory.quota(held, used, false);
    }

    private void visit(int index, Consumer<Queues> action, Runnable then) {
        if (index == shards.size()) {
            then.run();
            return;
        }
        Queues shard = shards.get(index);
        shard.execute(() -> {
            action.accept(shard);
            visit(index + 1, action, then);
        });
    }

    /**
     * Measures, then trims, on one shard at a time. Rounds repeat because a message that several
     * sessions share frees less than their sizes suggest.
     */
    private final class Round {
        /** Read before the sizes, so that a queue that grows meanwhile cannot lower the share. */
        private final long used = memory.used();

        private final long floor = memory.guaranteed(false);
        private final List<Long> sizes = new ArrayList<>();
        private final long previousShare;
        private long total;
        private long largest;

        Round(long previousShare) {
            this.previousShare = previousShare;
        }

        void measure() {
            visit(0, shard -> shard.measure(this::add), this::trim);
        }

        private void add(long size) {
            total += size;
            if (size > floor) {
                sizes.add(size);
                largest = Math.max(largest, size);
            }
        }

        private void trim() {
            // The rest, such as copies for other nodes, counts as one queue that cannot shrink.
            add(used - total);
            long ceiling = Math.min(previousShare, largest);
            long share = fairShare(ceiling);
            if (share < ceiling) {
                visit(0, shard -> shard.trim(share), () -> new Round(share).measure());
            } else {
                baseline.set(used);
                running.set(false);
            }
        }

        private long fairShare(long ceiling) {
            long share = ceiling;
            while (share > floor && exceedsQuota(share, used - bytesAbove(share))) {
                share = Math.max(floor, share - Math.ceilDiv(share, STEP));
            }
            return share;
        }

        private long bytesAbove(long share) {
            return sizes.stream().mapToLong(size -> Math.max(0, size - share)).sum();
        }
    }
}
