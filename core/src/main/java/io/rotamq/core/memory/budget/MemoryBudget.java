package io.rotamq.core.memory.budget;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The limit on the bytes of messages in a node's queues, backlogs and windows, shared by all
 * shards. Small messages are charged only while they are queued, so the fast path does not touch
 * the shared counter.
 */
public final class MemoryBudget {
    private static final long GUARANTEED_ONLINE = 512 * 1024;
    private static final long GUARANTEED_OFFLINE = 64 * 1024;

    /** Observes the demand for memory while it is under pressure; called by any shard. */
    public interface Listener {
        void queued();

        void refused();
    }

    private final long limit;
    private final AtomicLong used = new AtomicLong();
    private volatile @Nullable Listener listener;

    public MemoryBudget(long limit) {
        this.limit = limit;
    }

    public void listen(Listener next) {
        listener = next;
    }

    /** A new message has entered a backlog or a session's queue. */
    public void queued() {
        Listener current = isUnderPressure() ? listener : null;
        if (current != null) {
            current.queued();
        }
    }

    /** A message was refused for lack of memory. */
    public void refused() {
        Listener current = listener;
        if (current != null) {
            current.refused();
        }
    }

    /** Bytes of a backlog or queue that are never evicted. */
    public long guaranteed(boolean online) {
        return Math.min(limit / 64, online ? GUARANTEED_ONLINE : GUARANTEED_OFFLINE);
    }

    /** Charges the bytes if they fit; false if they do not. */
    public boolean reserve(long bytes) {
        if (used.addAndGet(bytes) > limit) {
            used.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    /** Whether the bytes would fit. Concurrent callers may all get true. */
    public boolean hasRoomFor(long bytes) {
        return used.get() + bytes <= limit;
    }

    /** Charges the bytes of messages that are already held, regardless of the limit. */
    public void charge(long bytes) {
        if (bytes != 0) {
            used.addAndGet(bytes);
        }
    }

    public void release(long bytes) {
        charge(-bytes);
    }

    /** Whether so little is left that queues should stop growing. */
    public boolean isExhausted() {
        return used.get() > limit - limit / 16;
    }

    /**
     * Whether lagging subscribers must stop growing, before the budget is overdrawn for everyone.
     */
    public boolean isNearlyOverdrawn() {
        return used.get() > limit + limit / 5 * 2;
    }

    /** Whether usage is far above the limit, as it can be because windows are always charged. */
    public boolean isOverdrawn() {
        return used.get() > limit + limit / 2;
    }

    /** Whether holding more would endanger the heap. */
    public boolean isCritical() {
        return used.get() - limit > limit - limit / 4;
    }

    /** Whether more than half is used. Below that no subscriber is near its {@link #quota}. */
    public boolean isUnderPressure() {
        return used.get() > limit / 2;
    }

    /**
     * How many bytes one group or session may hold now: three quarters of what the others leave, so
     * that some always stays free (dynamic thresholds, as in shared-memory switches). The last
     * eighth of the budget is reserved for subscribers that are online.
     *
     * @param held bytes that it holds already
     */
    public long quota(long held, boolean online) {
        return quota(held, used.get(), online);
    }

    /** The quota if {@code total} bytes were in use. */
    public long quota(long held, long total, boolean online) {
        return quota(limit, held, total, online);
    }

    /** The same rule for any limit. */
    public static long quota(long limit, long held, long total, boolean online) {
        long others = Math.max(0, total - held);
        long available = Math.max(0, (online ? limit : limit - limit / 8) - others);
        return available - available / 4;
    }

    /** Why the node's health is degraded; empty if memory gives no cause. */
    public String problem() {
        return isUnderPressure()
                ? "queued messages use "
                        + 100 * used.get() / Math.max(1, limit)
                        + "% of limits.memory"
                : "";
    }

    public long used() {
        return used.get();
    }

    public long limit() {
        return limit;
    }
}
