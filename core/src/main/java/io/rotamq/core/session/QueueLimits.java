package io.rotamq.core.session;

import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.memory.paging.PageBudget;
import io.rotamq.core.memory.paging.Pager;
import io.rotamq.core.memory.paging.QueueLimit;
import io.rotamq.core.memory.paging.QueueLimit.Reason;
import io.rotamq.core.memory.paging.SpillPolicy;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.session.SessionChange.Disposition;
import io.rotamq.core.store.SessionRecord.MigrationState;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a session's queue within its bounds of length, bytes and age, and trims it when the node
 * reclaims memory. Owned by the session's shard.
 *
 * <p>A queue grows to its quota of disk, and then to its quota of memory. Then the session ends,
 * which its client can see, unless the operator has chosen to drop messages. A group's messages
 * never page here: they wait in its backlog instead.
 */
final class QueueLimits {
    private final Session session;
    private final SessionPort port;
    private final SessionState state;
    private final SendQueue queue;
    private final DeliverySender sender;

    /** Whether the session is ending because of its queue. */
    private boolean full;

    /** Read by every shard that chooses among the workers of a group. */
    private volatile boolean refusesShared;

    QueueLimits(Session session, SessionPort port, SessionState state, DeliverySender sender) {
        this.session = session;
        this.port = port;
        this.state = state;
        this.queue = state.queue;
        this.sender = sender;
    }

    /** Whether a publish must be refused because the session could not queue it; any thread. */
    boolean lacksMemory() {
        MemoryBudget memory = port.memory();
        long queued = queue.bytes();
        boolean online = session.isOnline();
        if (!online && !memory.hasRoomFor(0)) {
            return true;
        }
        return (refusesAtQuota() || memory.isNearlyOverdrawn())
                && queued > Math.max(memory.guaranteed(online), memory.quota(queued, online));
    }

    /**
     * A bridge is never abandoned, and keeps its state in its session. Nor does a session end
     * because other data has filled the disk.
     */
    private boolean refusesAtQuota() {
        if (dropsAtQuota()) {
            return !port.settings().sessions().dropOldest();
        }
        PageBudget budget = budget();
        return BridgeSessions.isBridge(session.clientId())
                || (budget != null && budget.isCutShort() && session.isDurable());
    }

    private boolean dropsAtQuota() {
        return port.settings().paging().fixedOverflow();
    }

    /** Queues a delivery, then drops messages if the queue exceeds its limits. */
    void add(QueuedDelivery delivery) {
        if (port.memory().isCritical()) {
            // Local publishers were refused long before; this bounds what other nodes forward.
            sender.drop(DropReason.MEMORY, delivery.worker(), delivery.message());
            sender.end(delivery);
            return;
        }
        long length = queue.totalSize();
        long bytes = queue.totalBytes();
        if (queue.pages() == null
                && delivery.worker() == null
                && shouldPage(length, delivery.message())) {
            queue.beginPaging(new SessionPages(session, List.of()));
        }
        SessionChange.Queued queued = SessionCommands.queue(state, delivery);
        state.execute(queued);
        if (state.isTraced(delivery.message())) {
            state.trace(delivery.message(), delivery.grant(), delivery.worker())
                    .queued(session.isOnline());
        }
        if (delivery.worker() != null && leavesSharedToGroup()) {
            refusesShared = isFullForShared();
        } else {
            makeRoom(queued.delivery(), maximumLength(), maximumBytes(bytes));
        }
        port.memory().queued();
    }

    /** Expired messages go first; only then does the overflow policy apply. */
    private void makeRoom(@Nullable QueuedDelivery added, long length, long bytes) {
        if (!queue.exceeds(length, bytes)) {
            return;
        }
        dropExpired(port.now());
        if (queue.exceeds(length, bytes) && !awaitsSweep()) {
            drop(queue.overflow(added, length, bytes), DropReason.QUEUE_FULL);
        }
    }

    /** Makes the room that waited for the expired messages on disk to go. */
    void makeRoom() {
        makeRoom(null, maximumLength(), maximumBytes(queue.totalBytes()));
    }

    private boolean awaitsSweep() {
        SessionPages pages = queue.pages();
        return pages != null && pages.paged.sweep.delaysDrops();
    }

    /** Whether groups must keep the messages for this session until its queue is shorter. */
    boolean refusesShared() {
        return refusesShared;
    }

    private boolean leavesSharedToGroup() {
        CoreSettings.Paging paging = port.settings().paging();
        return !paging.fixedLength() && !paging.fixedBytes();
    }

    private boolean isFullForShared() {
        CoreSettings.Sessions limits = port.settings().sessions();
        return port.messageStore() == null
                ? queue.exceeds(limits.maximumQueued() - 1L, limits.maximumQueuedBytes())
                : queue.totalSize() >= residentLength() || exceedsMemory(1, 0);
    }

    /** Call after messages have left the queue. */
    void checkRoomForShared() {
        if (refusesShared && (queue.isEmpty() || !isFullForShared())) {
            refusesShared = false;
            session.groups.requestDispatch();
        }
    }

    private boolean shouldPage(long length, Message next) {
        return canPage()
                && (exceedsMemory(1, next.size())
                        || (length >= residentLength() && maximumLength() > length));
    }

    boolean canPage() {
        SessionPages pages = queue.pages();
        return obstacle() == null
                && pager().canWrite()
                && growsOnDisk(pages == null ? 0 : pages.paged.bytes());
    }

    /** Whether a queue with so many bytes on disk may add more; otherwise it grows in memory. */
    boolean growsOnDisk(long onDisk) {
        return dropsAtQuota() || onDisk < diskQuota(onDisk);
    }

    private @Nullable Reason obstacle() {
        return state.record().migrationState() == MigrationState.LOCAL
                ? SpillPolicy.obstacle(budget(), state.writer.isDurable(), false)
                : Reason.MIGRATING;
    }

    /** Whether so many times what it holds in memory would be too much to stay there. */
    boolean exceedsMemory(int factor) {
        return exceedsMemory(factor, 0) || (long) factor * queue.size() > residentLength();
    }

    private boolean exceedsMemory(int factor, long more) {
        return SpillPolicy.exceedsMemory(
                pager().budget(), factor * (queue.bytes() + more), session.isOnline());
    }

    private int residentLength() {
        return Math.min(
                port.settings().sessions().maximumQueued(), pager().budget().residentMessages());
    }

    private Pager pager() {
        return Objects.requireNonNull(port.messageStore()).pager();
    }

    private @Nullable PageBudget budget() {
        return port.messageStore() == null ? null : pager().budget();
    }

    /** A queue that continues in memory needs no floor; see {@link SpillPolicy#quota}. */
    long diskQuota(long onDisk) {
        PageBudget budget = pager().budget();
        boolean online = session.isOnline();
        if (!dropsAtQuota()) {
            return SpillPolicy.share(budget, onDisk, online);
        }
        CoreSettings.Sessions limits = port.settings().sessions();
        long inMemory =
                SpillPolicy.withoutPaging(
                        budget,
                        limits.maximumQueuedBytes(),
                        queue.bytes(),
                        online,
                        !limits.dropOldest());
        return SpillPolicy.quota(budget, onDisk, online, inMemory);
    }

    private long maximumLength() {
        return port.settings().paging().fixedLength()
                ? port.settings().sessions().maximumQueued()
                : QueueLimit.NONE;
    }

    /** The bytes beyond which it drops messages, if it held so many before the latest addition. */
    private long maximumBytes(long held) {
        long limit =
                port.settings().paging().fixedBytes()
                        ? port.settings().sessions().maximumQueuedBytes()
                        : QueueLimit.NONE;
        SessionPages pages = queue.pages();
        return pages != null && dropsAtQuota()
                ? Math.min(limit, pages.paged.byteLimit(held))
                : limit;
    }

    /** How far it may grow now. */
    QueueLimit describe() {
        CoreSettings.Paging paging = port.settings().paging();
        SessionPages pages = queue.pages();
        Reason reason = SpillPolicy.reason(obstacle(), pages != null);
        boolean spills = reason == Reason.DISK_QUOTA;
        long room = port.memory().quota(heldBytes(), false);
        if (spills) {
            room = pages == null ? diskQuota(0) : pages.quota();
        }
        room = Math.max(room, queue.totalBytes());
        return QueueLimit.of(
                paging.fixedLength() || paging.fixedBytes() ? Reason.CONFIGURED : reason,
                maximumLength(),
                paging.fixedBytes()
                        ? Math.min(room, port.settings().sessions().maximumQueuedBytes())
                        : room,
                spills);
    }

    /** Whether it exceeds a limit, although so much has gone already. */
    boolean isOverfull(long messages, long bytes) {
        long length = queue.totalSize() - messages;
        long size = queue.totalBytes() - bytes;
        return length > maximumLength() || size > maximumBytes(size);
    }

    /** Whether the oldest message must go for that reason. */
    boolean dropsOldest(long messages, long bytes) {
        return port.settings().sessions().dropOldest()
                && isOverfull(messages, bytes)
                && !awaitsSweep();
    }

    long heldBytes() {
        return queue.bytes() + (long) SendQueue.ENTRY * queue.size() + state.inflight.bytes();
    }

    /**
     * Makes room in a queue that holds more than {@code share} bytes and cannot page. A policy that
     * the operator has chosen may evict the oldest; the newest stays.
     *
     * @return whether the session must end instead
     */
    boolean trim(long share) {
        if (canPage()) {
            return false;
        }
        dropExpired(port.now());
        if (!dropsAtQuota()) {
            full = exceedsQuota(share) && mayEnd();
            return full;
        }
        while (heldBytes() > share && queue.headSize() > 1 && isEvictable(queue.first())) {
            drop(List.of(queue.first()), DropReason.MEMORY);
        }
        return false;
    }

    /** Each session that ends raises the others' quota, so no more end than is necessary. */
    private boolean exceedsQuota(long share) {
        MemoryBudget memory = port.memory();
        long held = heldBytes();
        return held > Math.max(share, memory.quota(held, false))
                && queue.bytes() > memory.guaranteed(session.isOnline())
                && queue.hasNonShared();
    }

    /** While the store cannot write, publishes are refused, so a stored queue waits for it. */
    private boolean mayEnd() {
        SessionPages pages = queue.pages();
        boolean awaitsStore =
                session.isDurable()
                        && (!pager().canWrite() || (pages != null && pages.paged.canSpill()));
        return !awaitsStore
                && !refusesAtQuota()
                && !session.hasEnded()
                && state.record().migrationState() == MigrationState.LOCAL;
    }

    /** Why the messages that are left at the session's end are dropped. */
    DropReason endReason() {
        return full ? DropReason.QUEUE_FULL : DropReason.SESSION_ENDED;
    }

    private boolean isEvictable(QueuedDelivery oldest) {
        long remaining = queue.bytes() - oldest.message().size();
        return remaining >= port.memory().guaranteed(session.isOnline())
                && (oldest.worker() != null || port.settings().sessions().dropOldest());
    }

    void dropTooOld() {
        if (queue.hasAgeLimit() && !queue.isEmpty()) {
            drop(queue.tooOld(port.now()), DropReason.QUEUED_TOO_LONG);
        }
    }

    /** Drops the messages that are too old or have expired; true if later purges may be needed. */
    boolean purge(long now) {
        drop(queue.tooOld(now), DropReason.QUEUED_TOO_LONG);
        dropExpired(now);
        checkRoomForShared();
        return queue.needsMorePurges();
    }

    private void dropExpired(long now) {
        drop(queue.expired(now), DropReason.EXPIRED);
    }

    private void drop(List<QueuedDelivery> deliveries, DropReason reason) {
        if (deliveries.isEmpty()) {
            return;
        }
        state.execute(new SessionChange.Dequeued(deliveries, Disposition.DONE));
        for (QueuedDelivery each : deliveries) {
            sender.drop(reason, each.worker(), each.message());
            sender.end(each.keyLock());
        }
    }
}
