package io.rotamq.core.paging;

import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The limit on the bytes that a node's queues have on disk, and the rule for when a queue is too
 * long for memory. Shared by all shards. Internal.
 */
public final class PageBudget {
    /** A queue may hold one part in this many of the memory budget before it pages. */
    private static final int MEMORY_SHARE = 16;

    private static final int RESIDENT_PAGES = 32;

    private final CoreSettings.Paging settings;
    private final MemoryBudget memory;
    private final MemoryBudget disk;
    private final AtomicLong messages = new AtomicLong();
    private volatile boolean understood = true;

    public PageBudget(CoreSettings.Paging settings, MemoryBudget memory) {
        this.settings = settings;
        this.memory = memory;
        this.disk = new MemoryBudget(settings.maximumBytes());
    }

    public long limit() {
        return disk.limit();
    }

    public long used() {
        return disk.used();
    }

    public long messages() {
        return messages.get();
    }

    /** Whether queues may begin to page. */
    public boolean isEnabled() {
        return understood && limit() > 0;
    }

    /** Whether every node could adopt or receive a paged queue. */
    public void understoodByAll(boolean now) {
        if (understood != now) {
            understood = now;
        }
    }

    /** The most messages that a queue keeps in memory. */
    public int residentMessages() {
        return settings.residentMessages();
    }

    public long residentBytes() {
        return Math.min(
                (long) RESIDENT_PAGES * settings.pageBytes(), memory.limit() / MEMORY_SHARE);
    }

    /**
     * Whether a queue with so many bytes in memory should page. Queues begin long before memory is
     * under pressure, because what they hold already is not moved.
     */
    public boolean exceedsMemory(long bytes, boolean online) {
        if (!isMemoryShort()) {
            return bytes > residentBytes();
        }
        return bytes > (online && !memory.isUnderPressure() ? memory.guaranteed(true) : 0);
    }

    /** Whether queues should hold only what they are about to send. */
    public boolean isMemoryShort() {
        return memory.used() > memory.limit() / 4;
    }

    /** How much to read at a time. */
    public long pageBytes() {
        long usual = Math.min(settings.pageBytes(), residentBytes() / 2);
        return Math.max(1, isMemoryShort() ? usual / 4 : usual);
    }

    boolean hasRoom() {
        return used() < limit();
    }

    long quota(long held, boolean online) {
        return disk.quota(held, online);
    }

    /**
     * The least quota of a queue. With the automatic budget that is what it could hold without
     * paging, which a small disk or the copies of a fan-out would otherwise reduce.
     *
     * @param limit the queue's own limit in bytes
     * @param resident the bytes that it has in memory
     */
    public long minimumQuota(long limit, long resident, boolean online) {
        long unpaged = settings.fixedDisk() ? 0 : Math.min(limit, memory.quota(resident, online));
        return Math.max(residentBytes(), unpaged);
    }

    void add(long count, long bytes) {
        messages.addAndGet(count);
        disk.charge(bytes);
    }
}
