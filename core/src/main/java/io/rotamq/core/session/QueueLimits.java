package io.rotamq.core.session;

import io.rotamq.core.budget.MemoryBudget;
import io.rotamq.core.durable.SessionRecord;
import io.rotamq.core.durable.SessionRecord.MigrationState;
import io.rotamq.core.paging.PageBudget;
import io.rotamq.core.paging.Pager;
import io.rotamq.core.paging.QueueLimit;
import io.rotamq.core.paging.QueueLimit.Reason;
import io.rotamq.core.paging.SpillPolicy;
import io.rotamq.core.paging.SpillPolicy.Client;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.session.SessionChange.Disposition;
import io.rotamq.core.strategy.Message;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a session's queue within its bounds of length, bytes and age, and trims it when the node
 * reclaims memory. Owned by the session's shard.
 *
 * <p>{@link SpillPolicy} decides how far it grows. A queue that may no longer grow keeps the length
 * that it has reached. A group's messages never page here: they wait in its backlog instead.
 */
final class QueueLimits {
    /** After so long without taking a message, a client is no longer absorbing a burst. */
    private static final long STALL_MILLIS = 10_000;

    private final Session session;
    private final SessionPort port;
    private final SessionState state;
    private final SendQueue queue;
    private final DeliverySender sender;

    /** The length that the queue has reached while it was allowed to grow. */
    private int granted = Integer.MAX_VALUE;

    /** When the long queue was last seen to advance. */
    private long advancedAt = Long.MIN_VALUE;

    /** When the client left, by the core's clock; {@code Long.MIN_VALUE} until that is known. */
    private long leftAt = Long.MIN_VALUE;

    /** Read by every shard that chooses among the members of a group. */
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
        return (!port.settings().sessions().dropOldest() || memory.isNearlyOverdrawn())
                && queued > Math.max(memory.guaranteed(online), memory.quota(queued, online));
    }

    /** Queues a delivery, then drops messages if the queue exceeds its limits. */
    void add(QueuedDelivery delivery) {
        if (port.memory().isCritical()) {
            // Local publishers were refused long before; this bounds what other nodes forward.
            sender.drop(DropReason.MEMORY, delivery.member(), delivery.message());
            sender.end(delivery);
            return;
        }
        long length = queue.totalSize();
        long bytes = queue.totalBytes();
        if (queue.pages() == null
                && delivery.member() == null
                && shouldPage(length, delivery.message())) {
            queue.beginPaging(new SessionPages(session, List.of()));
        }
        SessionChange.Queued queued = SessionCommands.queue(state, delivery);
        state.execute(queued);
        if (state.isTraced(delivery.message())) {
            state.trace(delivery.message(), delivery.grant(), delivery.member())
                    .queued(session.isOnline());
        }
        if (delivery.member() != null && leavesSharedToGroup()) {
            refusesShared = isFullForShared();
        } else {
            makeRoom(queued.delivery(), maximumLength(length), maximumBytes(bytes));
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
        makeRoom(null, maximumLength(queue.totalSize()), maximumBytes(queue.totalBytes()));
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
        return !paging.fixedLength() && !paging.fixedBytes() && canPage();
    }

    private boolean isFullForShared() {
        return queue.totalSize() >= residentLength() || exceedsMemory(1, 0);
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
                        || (length >= residentLength() && maximumLength(length) > length));
    }

    boolean canPage() {
        return obstacle() == null && pager().canWrite();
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

    /** See {@link SpillPolicy#quota}. */
    long diskQuota(long onDisk, long offlineShare) {
        CoreSettings.Sessions limits = port.settings().sessions();
        PageBudget budget = pager().budget();
        boolean online = session.isOnline();
        long inMemory =
                SpillPolicy.withoutPaging(
                        budget,
                        limits.maximumQueuedBytes(),
                        queue.bytes(),
                        online,
                        !limits.dropOldest());
        return SpillPolicy.quota(
                budget,
                onDisk,
                online || SpillPolicy.keepsQuota(budget, client(), offlineShare),
                inMemory);
    }

    /** The most messages that it may hold, if it held so many before the latest addition. */
    private long maximumLength(long held) {
        int limit = port.settings().sessions().maximumQueued();
        if (port.settings().paging().fixedLength()) {
            return limit;
        }
        if (held < limit) {
            advancedAt = Long.MIN_VALUE;
            granted = limit;
        } else if (mayGrow()) {
            granted = Integer.MAX_VALUE;
        } else if (granted == Integer.MAX_VALUE) {
            granted = (int) Math.min(granted, held);
        }
        return granted;
    }

    private long maximumBytes(long held) {
        long limit = port.settings().sessions().maximumQueuedBytes();
        boolean fixed = port.settings().paging().fixedBytes();
        SessionPages pages = queue.pages();
        if (pages != null) {
            return SpillPolicy.limit(limit, fixed, pages.paged.byteLimit(held));
        }
        if (fixed || queue.bytes() <= limit) {
            return limit;
        }
        return Math.max(Math.max(limit, held), mayGrow() ? port.memory().quota(held, true) : 0);
    }

    private boolean mayGrow() {
        if (queue.hasAdvanced() || advancedAt == Long.MIN_VALUE) {
            advancedAt = port.now();
        }
        Client client = client();
        return SpillPolicy.grows(reason(client), client);
    }

    private Reason reason(Client client) {
        return SpillPolicy.reason(budget(), obstacle(), client, queue.pages() != null);
    }

    private Client client() {
        SessionRecord record = state.record();
        if (record.migrationState() != MigrationState.LOCAL) {
            return Client.ACTIVE;
        }
        if (session.isSuspended() || record.offlineSince() == SessionRecord.CONNECTED) {
            boolean stalled =
                    advancedAt != Long.MIN_VALUE && port.now() - advancedAt >= STALL_MILLIS;
            return stalled ? Client.STALLED : Client.ACTIVE;
        }
        if (leftAt == Long.MIN_VALUE) {
            // It left an earlier process, or another node.
            long wall = budget() == null ? record.offlineSince() : pager().clock().wallMillis();
            leftAt = port.now() - Math.max(0, wall - record.offlineSince());
        }
        return port.now() - leftAt < port.settings().paging().offlineGrace()
                ? Client.IN_GRACE
                : Client.OFFLINE;
    }

    /** Starts the grace, which a later change of the wall clock does not affect. */
    void disconnected() {
        leftAt = port.now();
    }

    /** The limits that the next message would meet. */
    QueueLimit describe() {
        CoreSettings.Sessions own = port.settings().sessions();
        CoreSettings.Paging paging = port.settings().paging();
        Client client = client();
        Reason reason = reason(client);
        boolean grows = SpillPolicy.grows(reason, client);
        SessionPages pages = queue.pages();
        boolean spills = pages != null || obstacle() == null;
        long reached = granted == Integer.MAX_VALUE ? queue.totalSize() : granted;
        long length = grows ? QueueLimit.NONE : Math.max(own.maximumQueued(), reached);
        long bytes =
                Math.max(
                        own.maximumQueuedBytes(),
                        grows ? port.memory().quota(queue.bytes(), true) : 0);
        if (spills) {
            bytes = pages == null ? diskQuota(0, 0) : pages.quota();
        }
        return QueueLimit.of(
                paging.fixedLength() || (paging.fixedBytes() && grows) ? Reason.CONFIGURED : reason,
                SpillPolicy.limit(own.maximumQueued(), paging.fixedLength(), length),
                SpillPolicy.limit(
                        own.maximumQueuedBytes(),
                        paging.fixedBytes(),
                        Math.max(bytes, queue.totalBytes())),
                spills);
    }

    /** Lets it keep what it holds now: the client has connected, or its pages have migrated. */
    void grantAll() {
        granted = Integer.MAX_VALUE;
        advancedAt = Long.MIN_VALUE;
    }

    /** Whether it exceeds a limit, although so much has gone already. */
    boolean isOverfull(long messages, long bytes) {
        long length = queue.totalSize() - messages;
        long size = queue.totalBytes() - bytes;
        return length > maximumLength(length) || size > maximumBytes(size);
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
     * Evicts the oldest down to {@code share} bytes, if the policy allows. The newest stays. A
     * queue that can page needs no eviction.
     */
    void trim(long share) {
        if (canPage()) {
            return;
        }
        dropExpired(port.now());
        while (heldBytes() > share && queue.headSize() > 1 && isEvictable(queue.first())) {
            drop(List.of(queue.first()), DropReason.MEMORY);
        }
    }

    private boolean isEvictable(QueuedDelivery oldest) {
        long remaining = queue.bytes() - oldest.message().size();
        return remaining >= port.memory().guaranteed(session.isOnline())
                && (oldest.member() != null || port.settings().sessions().dropOldest());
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
            sender.drop(reason, each.member(), each.message());
            sender.end(each.keyLock());
        }
    }
}
