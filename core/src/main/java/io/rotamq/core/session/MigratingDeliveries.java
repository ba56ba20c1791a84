package io.rotamq.core.session;

import io.rotamq.core.cluster.migration.snapshot.HeldMessages;
import io.rotamq.core.cluster.migration.snapshot.SnapshotBuilder;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.RedeliveryOffer;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Batch;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.session.SessionChange.Disposition;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.EarlierOwners;
import io.rotamq.core.store.Receipts;
import io.rotamq.core.store.SegmentRecord;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.core.store.WaitRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Copies a session's deliveries into a migration snapshot, and disposes of them once it is known
 * whether the other node has it. A short-lived view, used on the session's shard.
 */
final class MigratingDeliveries {
    private final Session session;
    private final SessionPort port;
    private final SessionState state;
    private final InflightTable inflight;
    private final SendQueue queue;
    private final UnfinishedDeliveries unfinished;

    MigratingDeliveries(Session session) {
        this.session = session;
        this.port = session.port;
        this.state = session.state();
        this.inflight = state.inflight;
        this.queue = state.queue;
        this.unfinished = session.outbox.unfinished();
    }

    /**
     * Adds all deliveries to the snapshot, in order. Those that other workers have taken are
     * removed instead, and open offers are cancelled.
     */
    void addTo(SnapshotBuilder builder) {
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            RedeliveryOffer offer = o.offer;
            o.offer = null;
            if (offer == null || offer.reclaim()) {
                addInFlight(builder, o);
            } else {
                unfinished.removeTaken(o);
            }
            if (offer != null && o.worker != null) {
                port.requestDispatch(o.worker.group());
            }
        }
        queue.forEach(each -> addQueued(builder, each));
        markSnapshotted();
    }

    /** Notes that all current deliveries are in a snapshot for another node. */
    void markSnapshotted() {
        session.outbox.snapshotted = Collections.newSetFromMap(new IdentityHashMap<>());
        queue.forEach(session.outbox.snapshotted::add);
    }

    /** The same for a stored session, of which another node has the deliveries up to that one. */
    void markSnapshotted(long lastSequence) {
        markSnapshotted();
        Objects.requireNonNull(session.outbox.snapshotted)
                .removeIf(each -> each.ref() != null && each.ref().sequence() > lastSequence);
    }

    /** The other node did not accept the snapshot, and the session continues here. */
    void snapshotRejected() {
        session.outbox.snapshotted = null;
    }

    /**
     * The other node may have an earlier snapshot, so queued non-shared messages must still be
     * forwarded.
     */
    void excludeNonSharedFromSnapshot() {
        if (session.outbox.snapshotted != null) {
            session.outbox.snapshotted.removeIf(queued -> queued.worker() == null);
        }
    }

    void removeForwarded(List<QueuedDelivery> forwarded) {
        Set<QueuedDelivery> which = Collections.newSetFromMap(new IdentityHashMap<>());
        which.addAll(forwarded);
        unfinished.dequeue(which::contains, Disposition.DONE);
    }

    /**
     * Queues forwarded messages ahead of the {@linkplain HeldMessages held ones} of higher rank. A
     * held message that is among them takes its place in their order, and so does one that they
     * have {@linkplain HeldMessages#removeUpTo skipped}.
     *
     * @param deliver returns false for a message that the session has had
     */
    void queueAhead(
            HeldMessages held, int rank, List<Message> forwarded, Predicate<Message> deliver) {
        List<QueuedDelivery> waiting =
                queue.select(each -> each.worker() == null && held.isBehind(each.message(), rank));
        Map<Long, List<QueuedDelivery>> byIdentity = new LinkedHashMap<>();
        Map<String, NavigableSet<Long>> byPublisher = new HashMap<>();
        for (QueuedDelivery each : waiting) {
            Message message = each.message();
            if (!byIdentity.containsKey(message.identity())) {
                identitiesOf(message, byPublisher).add(message.identity());
            }
            byIdentity.computeIfAbsent(message.identity(), _ -> new ArrayList<>(1)).add(each);
        }

        state.execute(new SessionChange.Dequeued(waiting, Disposition.REASSIGNED));
        for (Message message : forwarded) {
            NavigableSet<Long> identities = identitiesOf(message, byPublisher);
            boolean arrivedDirectly = identities.contains(message.identity());
            for (long identity : HeldMessages.removeUpTo(identities, message.identity())) {
                List<QueuedDelivery> direct = Objects.requireNonNull(byIdentity.remove(identity));
                direct.forEach(each -> held.hold(each.message(), rank));
                requeue(direct);
            }
            if (!arrivedDirectly) {
                held.hold(message, rank);
                if (!deliver.test(message)) {
                    // Ranks are handed on by identity, so this one would hold the original again.
                    held.hold(message, 0);
                }
            }
        }
        byIdentity.values().forEach(this::requeue);
        session.outbox.sendQueued();
    }

    /** The previous owner's shards keep only each publisher's order, not that of a whole series. */
    private static NavigableSet<Long> identitiesOf(
            Message message, Map<String, NavigableSet<Long>> byPublisher) {
        return byPublisher.computeIfAbsent(message.publisher().clientId(), _ -> new TreeSet<>());
    }

    /** The wait for earlier owners, as the next owner or a restart continues it. */
    EarlierOwners waiting() {
        HeldMessages held = session.outbox.held;
        if (held == null) {
            return EarlierOwners.NONE;
        }
        List<QueuedDelivery> plain = queue.select(each -> each.worker() == null);
        return held.handOn(plain.stream().map(QueuedDelivery::message).toList(), port.now());
    }

    /** Records how far the wait for earlier owners has come, or that it is over. */
    void storeWait() {
        if (!session.isDurable()) {
            return;
        }
        Batch batch = Objects.requireNonNull(port.messageStore()).journal().record();
        if (session.outbox.held == null) {
            WaitRecord.delete(batch, session.storeId());
        } else {
            new WaitRecord(session.storeId(), state.writer.lastSequence(), waiting()).put(batch);
        }
    }

    /** Continues that wait after a restart; call once the deliveries are restored. */
    void restoreWait(WaitRecord record) {
        HeldMessages held =
                new HeldMessages(
                        state.subscriptions.values().stream()
                                .map(each -> each.record(session.storeId()))
                                .toList(),
                        record.waiting(),
                        port.now());
        held.postpone(port.now());
        for (QueuedDelivery each : queue.select(queued -> queued.worker() == null)) {
            Message message = each.message();
            // A message from a page has a new sequence number too, but only released ones are
            // paged.
            if (each.ref() != null
                    && each.ref().sequence() > record.lastSequence()
                    && !each.ref().stored().wasPaged()) {
                held.add(message);
            } else {
                held.hold(message, record.waiting().ranks().getOrDefault(message.identity(), 0));
            }
        }
        state.writer.skipSequences(record.lastSequence());
        session.outbox.held = held;
        session.outbox.schedulePurge();
    }

    /** Their records get new sequence numbers, so that the order survives a restart. */
    private void requeue(List<QueuedDelivery> deliveries) {
        deliveries.forEach(each -> state.execute(SessionCommands.queue(state, each)));
    }

    /** After a crash, the copy that loses a migration forwards its whole queue to the other. */
    void renewReceipts(Receipts receipts, int lowestQos) {
        for (QueuedDelivery delivery :
                queue.select(each -> each.worker() == null && each.qos() >= lowestQos)) {
            receipts.add(session.storeId(), delivery.message().identity(), 0);
            if (delivery.qos() == 2 && delivery.ref() != null) {
                receipts.put(
                        SessionTransfer.batch(port),
                        session.storeId(),
                        delivery.message().identity(),
                        delivery.ref().stored().id());
            }
        }
    }

    List<StoredMessage> uncommitted() {
        List<Message> all = new ArrayList<>();
        queue.forEach(each -> all.add(each.message()));
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            all.add(o.message);
        }
        return all.stream()
                .filter(each -> each.qos() == 2)
                .map(Message::stored)
                .filter(Objects::nonNull)
                .filter(each -> !each.isConfirmed())
                .toList();
    }

    private boolean isInSnapshot(QueuedDelivery queued) {
        return session.outbox.snapshotted != null && session.outbox.snapshotted.contains(queued);
    }

    /**
     * The other node has the snapshot: removes its deliveries without returning or dropping them.
     */
    void snapshotAccepted() {
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            state.execute(new SessionChange.Finished(o, Disposition.DONE));
            migrateLock(o.keyLock);
        }
        unfinished
                .dequeue(this::isInSnapshot, Disposition.DONE)
                .forEach(each -> migrateLock(each.keyLock()));
        session.outbox.snapshotted = null;
    }

    /**
     * Takes the non-shared messages out of a stale copy, for the session that the client has now.
     * They go to pages, which stay until that session has committed them. Unacknowledged QoS 2
     * stays behind, since the client may have it.
     */
    void pageNonShared() {
        List<InflightDelivery> unacknowledged = new ArrayList<>();
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            if (o.worker == null && o.qos == 1 && o.ref != null) {
                unacknowledged.add(o);
            }
        }
        List<QueuedDelivery> plain = queue.select(each -> each.worker() == null);
        if (queue.pages() != null || !plain.isEmpty() || !unacknowledged.isEmpty()) {
            page(unacknowledged.stream().map(InflightDelivery::asQueued).toList(), plain);
        }
        unacknowledged.forEach(
                each -> state.execute(new SessionChange.Finished(each, Disposition.DONE)));
        unfinished.dequeue(each -> each.worker() == null, Disposition.DONE);
    }

    private void page(List<QueuedDelivery> unacknowledged, List<QueuedDelivery> queued) {
        SessionPages present = queue.pages();
        SessionPages pages =
                present == null ? queue.beginPaging(new SessionPages(session, List.of())) : present;
        List<QueuedDelivery> head = new ArrayList<>(unacknowledged);
        queued.stream().filter(each -> !pages.isBehind(each)).forEach(head::add);
        pages.enclose(head, queued.stream().filter(pages::isBehind).toList());
        pages.forward(SegmentRecord.Type.STALE);
    }

    /** The delivery continues on another node, and keeps its key locked. */
    private void migrateLock(@Nullable KeyLock keyLock) {
        if (keyLock != null) {
            port.migrateLock(keyLock);
        }
    }

    /** Adds a delivery that was sent, or may have been. */
    private static void addInFlight(SnapshotBuilder snapshot, InflightDelivery delivery) {
        snapshot.delivery(
                delivery.message,
                SessionRecordWriter.options(delivery.grant, delivery.replayed),
                SessionRecordWriter.group(delivery.worker),
                delivery.stage == InflightDelivery.Stage.RELEASED
                        ? DeliveryRecord.Stage.RELEASED
                        : DeliveryRecord.Stage.PUBLISHED,
                delivery.packetId);
    }

    static void addQueued(SnapshotBuilder snapshot, QueuedDelivery queued) {
        snapshot.delivery(
                queued.message(),
                SessionRecordWriter.options(queued.grant(), false),
                SessionRecordWriter.group(queued.worker()),
                DeliveryRecord.Stage.QUEUED,
                0);
    }
}
