package io.rotamq.core.memory.paging;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.port.CoreSettings;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes that a node's queues have on disk, and the sizes by which they page. {@link
 * SpillPolicy} decides with them. Shared by all shards.
 */
public final class PageBudget {
    /** A queue may hold one part in this many of the memory budget before it pages. */
    private static final int MEMORY_SHARE = 16;

    private static final int RESIDENT_PAGES = 32;

    final CoreSettings.Paging settings;
    final MemoryBudget memory;

    private final AtomicLong used = new AtomicLong();
    private final AtomicLong messages = new AtomicLong();
    private volatile long limit;

    public PageBudget(CoreSettings.Paging settings, MemoryBudget memory) {
        this.settings = settings;
        this.memory = memory;
        this.limit = settings.maximumBytes();
    }

    /** The limit that is in force. */
    public long limit() {
        return limit;
    }

    public long used() {
        return used.get();
    }

    public long messages() {
        return messages.get();
    }

    /** Why the node's health is degraded; empty below half, where no queue is near its quota. */
    public String problem() {
        long now = used();
        return now > limit / 2
                ? "queues on disk use "
                        + 100 * now / Math.max(1, limit)
                        + "% of storage.queues.max-bytes; at its quota a session ends and a group"
                        + " refuses publishes, so start their consumers, or delete abandoned"
                        + " sessions with rotamq clients delete"
                : "";
    }

    /** Whether other data has filled the disk, so that the limit is far below what queues hold. */
    public boolean isCutShort() {
        return !settings.fixedDisk() && used() - limit > limit / 8;
    }

    /** The most messages that a queue keeps in memory. */
    public int residentMessages() {
        return settings.residentMessages();
    }

    public long residentBytes() {
        return Math.min(
                (long) RESIDENT_PAGES * settings.pageBytes(), memory.limit() / MEMORY_SHARE);
    }

    /** Whether queues should hold only what they are about to send. */
    public boolean isMemoryShort() {
        return memory.used() > memory.limit() / 4;
    }

    public long memoryLimit() {
        return memory.limit();
    }

    /** How much to read at a time. */
    public long pageBytes() {
        long usual = Math.min(settings.pageBytes(), residentBytes() / 2);
        return Math.max(1, isMemoryShort() ? usual / 4 : usual);
    }

    /**
     * Keeps the automatic budget within half of what would be free without pages, so that a lagging
     * subscriber cannot fill the disk and have every publish refused.
     *
     * @param spareBytes the free space beyond the reserve
     */
    void followFreeSpace(long spareBytes) {
        if (!settings.fixedDisk()) {
            // Not 0, which reports that paging is off.
            limit = Math.min(settings.maximumBytes(), Math.max(1, spareBytes / 2 + used() / 2));
        }
    }

    void add(long count, long bytes) {
        messages.addAndGet(count);
        used.addAndGet(bytes);
    }
}
