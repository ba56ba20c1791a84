package io.rotamq.core.session;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.memory.paging.PagedQueue;
import io.rotamq.core.memory.paging.Pager;
import io.rotamq.core.memory.paging.QueueSegment;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.session.SessionChange.Disposition;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.PageRecord;
import io.rotamq.core.store.PageTransfer;
import io.rotamq.core.store.SegmentRecord;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Pages the non-shared messages of a session's {@link SendQueue}. Expiry, revocation and the
 * overflow policy are applied to paged messages as they are read. After a migration, the segments
 * that other nodes still send come before the session's own. Owned by the session's shard.
 *
 * <p>Checking access at CONNECT instead would read the whole queue.
 */
final class SessionPages implements PagedQueue.Host<QueuedDelivery> {
    /** How long a segment waits for a node that sends nothing; it may need adopting. */
    private static final long WAIT_MILLIS = 120_000;

    /** How long such a node may still complete its segment. Until then the session keeps paging. */
    private static final long GIVE_UP_MILLIS = 24 * 3_600_000;

    final PagedQueue<QueuedDelivery> paged;

    private final Session session;
    private final SessionState state;
    private final MessageStore store;
    private final Pager pager;

    /** From the latest check of access, which precedes every connection. */
    private BiPredicate<TopicName, Boolean> denied = (_, _) -> false;

    /** When the first paged message may be due to be dropped. */
    private long dueAt;

    /** Whether the latest read found nothing but messages to drop. */
    private boolean dropping;

    private long bytesOnDisk;

    private long waitingSince;

    /** Whether later messages pass the segments that other nodes have not finished. */
    private boolean overdue;

    /** Continues with stored segments, or begins to page if there are none. */
    SessionPages(Session session, List<SegmentRecord> segments) {
        this.session = session;
        this.state = session.state();
        this.store = Objects.requireNonNull(session.port.messageStore());
        this.pager = store.pager();

        this.waitingSince = pager.clock().millis();
        this.paged =
                segments.isEmpty()
                        ? PagedQueue.begin(
                                pager,
                                this,
                                new SegmentRecord.Owner(
                                        SegmentRecord.Type.SESSION,
                                        session.clientId(),
                                        session.storeId()),
                                state.writer.lastSequence())
                        : PagedQueue.restore(pager, this, segments);
        state.writer.skipSequences(paged.boundary());
    }

    /** Whether a delivery follows the pages. This must also hold for a recovered one. */
    boolean isBehind(QueuedDelivery delivery) {
        MessageRef ref = delivery.ref();
        return delivery.worker() == null
                && ref != null
                && !ref.stored().wasPaged()
                && ref.sequence() > paged.boundary();
    }

    /** See {@link SubscriptionEditor#reauthorizePaged}. */
    void revoke(boolean loginChanged, BiPredicate<TopicName, Boolean> topics) {
        denied = topics;
        dueAt = 0;
        if (loginChanged) {
            paged.segments().forEach(paged::inherit);
        }
        paged.schedule();
    }

    @Override
    public void spill(QueuedDelivery entry, QueueSegment segment) {
        append(segment, entry.message(), SessionRecordWriter.options(entry.grant(), false));
        state.queue.release(entry);
        store.dropPaged(Objects.requireNonNull(entry.ref()));
    }

    private void append(QueueSegment segment, Message message, DeliveryRecord.Options options) {
        if (paged.messages() == 0) {
            dueAt = deadline(message);
        }
        paged.append(segment, message, options);
    }

    @Override
    public @Nullable StoredMessage stored(QueuedDelivery entry) {
        return Objects.requireNonNull(entry.ref()).stored();
    }

    @Override
    public boolean isHeld(QueuedDelivery entry) {
        return session.outbox.isHeld(entry.message());
    }

    @Override
    public long quota() {
        return session.outbox.limits.diskQuota(bytesOnDisk);
    }

    @Override
    public boolean growsOnDisk() {
        return needsOverdraft() || session.outbox.limits.growsOnDisk(bytesOnDisk);
    }

    @Override
    public void resized(long messages, long bytes) {
        bytesOnDisk += bytes;
    }

    /**
     * Otherwise the tail could be sent only by giving up the segments that other nodes still hold.
     */
    @Override
    public boolean needsOverdraft() {
        return paged.segments().size() > 1;
    }

    /** Every snapshot of a migrating session must announce the same segments. */
    @Override
    public boolean isFrozen() {
        return state.record().migrationState() != MigrationState.LOCAL;
    }

    @Override
    public void refill() {
        for (int i = paged.segments().size() - 2; i >= 0; i--) {
            QueueSegment segment = paged.segments().get(i);
            if (segment.isEmpty() && segment.source() == 0) {
                paged.removeSegment(segment);
            }
        }
        boolean drained = paged.segments().size() == 1 && first().isEmpty();
        if (drained
                && (paged.tail().isEmpty()
                        || !session.outbox.limits.canPage()
                        || !session.outbox.limits.exceedsMemory(2))) {
            finish();
        } else if (!first().isEmpty() && wanted(first()) > 0) {
            paged.request(first());
        }
    }

    private QueueSegment first() {
        for (QueueSegment segment : paged.segments()) {
            if (!overdue || !segment.isEmpty()) {
                return segment;
            }
        }
        return paged.last();
    }

    /** The tail gets new sequence numbers, since loaded messages have later ones than it has. */
    private void finish() {
        List<QueuedDelivery> tail = List.copyOf(paged.tail());
        paged.close();
        state.queue.endPaging();
        state.execute(new SessionChange.Dequeued(tail, Disposition.REASSIGNED));
        tail.forEach(each -> state.execute(SessionCommands.queue(state, each)));
        session.outbox.sendQueued();
    }

    @Override
    public long wanted(QueueSegment segment) {
        long page = pager.budget().pageBytes();
        if (isHeadShort()) {
            // A read returns at least one message.
            return session.port.memory().isNearlyOverdrawn() ? 1 : page;
        }
        // Usually little has to be dropped, so a whole page is read only if that was wrong.
        boolean due = pager.clock().millis() >= dueAt;
        return due || excess(0, 0)
                ? (dropping ? page : Math.min(page, 2 * segment.averageSize()))
                : 0;
    }

    /** While memory is short, a client must take one page before the next is read. */
    private boolean isHeadShort() {
        if (session.outbox.sender.connection() == null) {
            return false;
        }
        if (!pager.budget().isMemoryShort()) {
            return state.queue.headBytes() < pager.budget().pageBytes()
                    && state.queue.headSize() < pager.budget().residentMessages();
        }
        return state.queue.isEmpty()
                && !mustWaitForMemory()
                && (state.inflight.bytes() == 0 || !session.port.memory().isUnderPressure());
    }

    /**
     * Each session loads its own copy, so a fan-out of large messages could exhaust the heap. A
     * queue with a tail goes on, since reading is the only way to free that memory.
     */
    private boolean mustWaitForMemory() {
        MemoryBudget memory = session.port.memory();
        return memory.isNearlyOverdrawn()
                && paged.tail().isEmpty()
                && first().averageSize() > memory.guaranteed(false);
    }

    /** Whether the oldest message is paged and must go, after so much has gone already. */
    private boolean excess(long messages, long bytes) {
        return state.queue.isEmpty() && session.outbox.limits.dropsOldest(messages, bytes);
    }

    @Override
    public void read(QueueSegment segment, List<PageRecord> page) {
        boolean loads = isHeadShort();
        long now = pager.clock().millis();
        int taken = 0;
        long bytes = 0;
        dueAt = now;
        for (PageRecord record : page) {
            Message message = pager.message(record);
            DropReason reason = dropReason(segment, message, now);
            if (reason == null && !loads && excess(taken, bytes)) {
                reason = DropReason.QUEUE_FULL;
            }
            if (reason != null) {
                session.outbox.sender.drop(reason, null, message);
            } else if (loads) {
                load(message, Objects.requireNonNull(record.options()));
            } else {
                dueAt = deadline(message);
                break;
            }
            taken++;
            bytes += record.position().size();
        }
        dropping = !loads && taken == page.size();
        paged.remove(segment, page.subList(0, taken));
        session.outbox.schedulePurgeIfNeeded();
        session.outbox.sendQueued();
    }

    private @Nullable DropReason dropReason(QueueSegment segment, Message message, long now) {
        if (denied.test(message.topic(), segment.isInherited())) {
            return DropReason.NOT_AUTHORIZED;
        }
        if (message.isExpired(now)) {
            return DropReason.EXPIRED;
        }
        return now >= deadline(message) ? DropReason.QUEUED_TOO_LONG : null;
    }

    /** When it expires or exceeds the age limit. */
    private long deadline(Message message) {
        long now = pager.clock().millis();
        long maximumAge = session.port.settings().sessions().maximumQueuedAge();
        long expiry = message.deadline();
        return maximumAge == 0 ? expiry : Math.min(expiry, now - message.age(now) + maximumAge + 1);
    }

    private void load(Message message, DeliveryRecord.Options options) {
        MessageRef ref =
                new MessageRef(
                        store.storeLoaded(message),
                        session.storeId(),
                        state.writer.lastSequence() + 1,
                        "");
        state.execute(
                new SessionChange.Queued(
                        new QueuedDelivery(
                                message, SessionRestorer.grant(options), null, null, ref),
                        null));
    }

    @Override
    public void dropped(DropReason reason, long messages) {
        pager.meter().drop(reason, messages, session, null);
    }

    @Override
    public boolean isOverfull() {
        return session.outbox.limits.isOverfull(0, 0);
    }

    @Override
    public boolean isNearlyFull() {
        return isOverfull() || !growsOnDisk();
    }

    @Override
    public boolean dropsNewest() {
        return !session.port.settings().sessions().dropOldest();
    }

    @Override
    public void expired(Message message) {
        session.outbox.sender.drop(DropReason.EXPIRED, null, message);
    }

    @Override
    public void swept() {
        session.outbox.limits.makeRoom();
    }

    /** The session has ended. */
    void end() {
        paged.close(session.outbox.limits.endReason());
        state.queue.endPaging();
    }

    // ---- migration

    /**
     * Announces the segments that the next owner must await; null if there are none.
     *
     * @param deliveries the number in the snapshot, which ends with the tail
     */
    @Nullable PageTransfer manifest(int deliveries) {
        List<PageTransfer.Cursor> segments = new ArrayList<>();
        for (QueueSegment segment : paged.segments()) {
            if (!segment.isEmpty()) {
                segments.add(segment.cursor());
            }
            if (segment.source() != 0) {
                segments.add(
                        new PageTransfer.Cursor(
                                segment.source(), segment.expected(), segment.isInherited()));
            }
        }
        return segments.isEmpty()
                ? null
                : new PageTransfer(
                        PageTransfer.Type.MANIFEST, deliveries - paged.tail().size(), segments);
    }

    /** Holds everything that is queued from now on behind the announced segments. */
    void await(PageTransfer manifest) {
        for (PageTransfer.Cursor segment : manifest.segments()) {
            QueueSegment awaited = paged.addSegment(0, segment.token(), segment.ordinal());
            if (segment.inherited()) {
                paged.inherit(awaited);
            }
        }
    }

    /** Writes deliveries before and behind the pages; the caller removes them from memory. */
    void enclose(List<QueuedDelivery> before, List<QueuedDelivery> behind) {
        appendAll(paged.addSegment(-1, 0, 0), before);
        appendAll(paged.last(), behind);
    }

    private void appendAll(QueueSegment segment, List<QueuedDelivery> deliveries) {
        deliveries.forEach(each ->
                append(segment, each.message(), SessionRecordWriter.options(each.grant(), false)));
        paged.saveChanges(segment);
    }

    /** Whether nothing is sent until another node has completed a segment. */
    boolean awaitsSenders() {
        return !overdue && paged.segments().stream().anyMatch(each -> each.source() != 0);
    }

    /** The session continues on another node, to which its pages follow. */
    void forward(SegmentRecord.Type type) {
        paged.forward(type);
        state.queue.endPaging();
    }

    /** Appends another node's page, without what is repeated; false if no segment awaits it. */
    boolean receive(
            PageTransfer.Cursor from,
            List<DeliveryRecord> deliveries,
            Map<Long, Message> messages) {
        QueueSegment segment =
                paged.segments().stream()
                        .filter(each -> each.source() == from.token())
                        .findFirst()
                        .orElse(null);
        if (segment == null) {
            return false;
        }
        long ordinal = from.ordinal();
        for (DeliveryRecord delivery : deliveries) {
            if (ordinal++ >= segment.expected()) {
                append(
                        segment,
                        Objects.requireNonNull(messages.get(delivery.message())),
                        delivery.options());
            }
        }
        paged.source(
                segment,
                deliveries.isEmpty() ? 0 : segment.source(),
                Math.max(ordinal, segment.expected()));
        overdue = false;
        paged.grantAll();
        paged.schedule();
        return true;
    }

    @Override
    public boolean tick() {
        long now = pager.clock().millis();
        if (paged.segments().size() > 1) {
            checkSenders(now);
        }
        return paged.segments().size() > 1 || now >= dueAt || session.isOnline() || excess(0, 0);
    }

    /**
     * Stops waiting for nodes that are silent; pages that come later are delivered out of order.
     */
    private void checkSenders(long now) {
        if (!overdue) {
            // Segments do not name their node, so any that is expected back may have the pages.
            boolean excused = isFrozen() || (awaitsSenders() && session.port.isAway(_ -> true));
            waitingSince =
                    excused ? now : Math.max(waitingSince, pager.forwarding().lastReceived());
            overdue = now - waitingSince >= WAIT_MILLIS;
        } else if (!isFrozen()
                && (now - waitingSince >= GIVE_UP_MILLIS
                        || (!paged.tail().isEmpty() && !paged.canSpill()))) {
            paged.segments().stream()
                    .filter(segment -> segment.source() != 0)
                    .forEach(segment -> paged.source(segment, 0, 0));
        }
    }
}
