package io.rotamq.core.paging;

import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.mqtt.Internal;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The limit on the bytes that a node's queues have on disk, and the rule for when a queue is too
 * long for memory. Shared by all shards.
 */
@Internal
public final class PageBudget {
    /** A queue may hold one part in this many of the memory budget before it pages. */
    private static final int MEMORY_SHARE = 16;

    private static final int RESIDENT_PAGES = 32;

    private final CoreSettings.Paging settings;
    private final MemoryBudget memory;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong messages = new AtomicLong();
    private volatile boolean understood = true;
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

    /** Whether queues may begin to page. */
    public boolean isEnabled() {
        return understood && settings.maximumBytes() > 0;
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
     * consumer cannot fill the disk and have every publish refused.
     *
     * @param spareBytes the free space beyond the reserve
     */
    void followFreeSpace(long spareBytes) {
        if (!settings.fixedDisk()) {
            // Not 0, which reports that paging is off.
            limit = Math.min(settings.maximumBytes(), Math.max(1, spareBytes / 2 + used() / 2));
        }
    }

    /**
     * @param overdraft whether the automatic budget may be exceeded by the memory limit, which is
     *     what queues would store without paging
     */
    boolean hasRoom(boolean overdraft) {
        return used() - limit < (overdraft && !settings.fixedDisk() ? memory.limit() : 0);
    }

    long quota(long held, boolean online) {
        return MemoryBudget.quota(limit, held, used(), online);
    }

    /**
     * The least quota of a queue that drops its oldest messages. With the automatic budget that is
     * what it could hold without paging, which a small disk or the copies of a fan-out would
     * otherwise reduce.
     *
     * @param limit the queue's own limit in bytes
     * @param resident the bytes that it has in memory
     */
    public long minimumQuota(long limit, long resident, boolean online) {
        return minimumQuota(Math.min(limit, memory.quota(resident, online)));
    }

    /**
     * The same for a queue that has publishes refused at its memory quota, and drops none there.
     */
    public long minimumQuota(long limit) {
        return Math.max(residentBytes(), settings.fixedDisk() ? 0 : limit);
    }

    void add(long count, long bytes) {
        messages.addAndGet(count);
        used.addAndGet(bytes);
    }
}
