package io.rotamq.core.session;

import io.rotamq.core.cluster.migration.snapshot.Deduplicator;
import io.rotamq.core.cluster.migration.snapshot.HeldMessages;
import io.rotamq.core.cluster.migration.snapshot.SnapshotBuilder;
import io.rotamq.core.cluster.migration.snapshot.SnapshotMessages;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.PageTransfer;
import io.rotamq.core.store.Receipts;
import io.rotamq.core.store.SegmentRecord;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.core.store.SessionSnapshot.Forwarding;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.mqtt.Will;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives migration access to a session's private state. The old node sends a snapshot, forwards the
 * messages that were queued after it, and removes the session. Owned by the session's shard.
 */
public final class SessionTransfer {
    private final Session session;
    private final SessionPort port;
    private final SessionState state;
    private final SessionSubscriptions subscriptions;
    private final Outbox outbox;
    private final MigratingDeliveries deliveries;
    private final LongSupplier generations;

    /**
     * @param generations supplies the generations of imported subscriptions
     */
    SessionTransfer(Session session, SessionPort port, Outbox outbox, LongSupplier generations) {
        this.generations = generations;
        this.session = session;
        this.port = port;
        this.state = session.state();
        this.subscriptions = state.subscriptions;
        this.outbox = outbox;
        this.deliveries = new MigratingDeliveries(session);
    }

    /** The approximate size of its messages. */
    public long bytes() {
        return state.inflight.bytes() + state.queue.bytes();
    }

    /**
     * A snapshot of the offline session, which stays unchanged.
     *
     * @param will the will that is still to be published
     * @param highWaterMarks for each series of message identities, the last one that this node has
     *     seen
     */
    public SessionSnapshot snapshot(Clock clock, @Nullable Will will, List<Long> highWaterMarks) {
        SnapshotBuilder builder = new SnapshotBuilder(session.clientId(), clock);
        subscriptions
                .values()
                .forEach(each -> builder.subscription(each.record(SessionSnapshot.SESSION)));
        state.inboundRecords().forEach(builder::inbound);

        deliveries.addTo(builder);
        Deduplicator known =
                session.deduplicator == null
                        ? Deduplicator.afterRecovery(port.now())
                        : session.deduplicator;
        SessionSnapshot.History history = known.past(highWaterMarks);
        outbox.snapshotGap = history.gap();
        Set<Long> seen = new LinkedHashSet<>(history.seen());
        Receipts receipts = port.sessionReceipts();
        if (receipts != null) {
            receipts.forEach(session.storeId(), seen::add);
            deliveries.renewReceipts(receipts, 1);
        }
        history =
                new SessionSnapshot.History(
                        List.copyOf(seen),
                        history.highWaterMarks(),
                        history.gap(),
                        deliveries.waiting(),
                        outbox.hasReplays() ? outbox.replays().snapshot() : List.of(),
                        session.storeId());
        SessionSnapshot snapshot =
                builder.session(state.record(), will, history)
                        .withForwarding(
                                forwardsNonShared() ? Forwarding.FOLLOWS : Forwarding.UNREPORTED);
        SessionPages pages = state.queue.pages();
        return pages == null
                ? snapshot
                : snapshot.withPages(pages.manifest(snapshot.deliveries().size()));
    }

    /** Whether the next owner holds its messages until {@link Forwarding#ENDED}. */
    public boolean forwardsNonShared() {
        return subscriptions.values().stream()
                .anyMatch(each -> each.record(SessionSnapshot.SESSION).queuesNonShared());
    }

    /** False for a QoS 2 message that another node has sent before; else records its receipt. */
    static boolean isFirstCopy(Session session, SessionPort port, Message message, long arrival) {
        Receipts receipts = port.sessionReceipts();
        StoredMessage stored = message.stored();
        if (receipts == null || (stored == null && !session.isDurable())) {
            return true;
        }
        long scope = session.isDurable() ? session.storeId() : Receipts.scope(session.clientId());
        if (receipts.isDuplicate(scope, message.identity(), message.arrival())) {
            return false;
        }
        receipts.add(scope, message.identity(), arrival);
        if (session.isDurable()) {
            receipts.put(batch(port), scope, message.identity(), stored == null ? 0 : stored.id());
        }
        return true;
    }

    static Batch batch(SessionPort port) {
        return Objects.requireNonNull(port.messageStore()).journal().record();
    }

    /**
     * Stops groups from queueing for the session, so that all its snapshots have the same group
     * messages.
     */
    public void freeze() {
        session.queueWhileOffline(false);
    }

    public void unfreeze() {
        session.queueWhileOffline(true);
    }

    /** Call before {@link #snapshotAccepted} if it is unknown which snapshot the other node has. */
    public void keepNonSharedMessages() {
        deliveries.excludeNonSharedFromSnapshot();
    }

    /** Its QoS 2 messages whose publish is not committed, and would be repeated after a crash. */
    public List<StoredMessage> uncommitted() {
        return deliveries.uncommitted();
    }

    /** Queued non-shared messages, and the action that removes them once the new owner has them. */
    public record QueuedMessages(SessionSnapshot messages, Runnable remove) {}

    /** The non-shared messages queued after the snapshot; they stay until they are removed. */
    public QueuedMessages copyQueued(Clock clock) {
        SnapshotBuilder builder = new SnapshotBuilder(session.clientId(), clock);
        List<QueuedDelivery> plain = state.queue.select(each -> each.worker() == null);
        plain.forEach(each -> MigratingDeliveries.addQueued(builder, each));
        return new QueuedMessages(
                builder.messagesOnly(
                        MigrationState.TRANSFERRED, outbox.snapshotGap, session.storeId()),
                () -> deliveries.removeForwarded(plain));
    }

    /** Records whether another node may have a copy, and the pending will. */
    public void migrationState(MigrationState migrationState, @Nullable Will will) {
        state.migrationState(migrationState, will);
        if (migrationState == MigrationState.LOCAL) {
            deliveries.snapshotRejected();
            SessionPages pages = state.queue.pages();
            if (pages != null) {
                pages.paged.schedule();
            }
        }
    }

    /** Notes that a snapshot was sent to another node before the restart. */
    public void markSnapshotSent() {
        deliveries.markSnapshotted();
    }

    /** Keeps a recovered session from giving new deliveries the numbers of a snapshot's. */
    public void skipSequences(long lastSequence) {
        state.writer.skipSequences(lastSequence);
    }

    /** Notes which snapshot another node has, by its latest delivery. */
    public void markSnapshotSent(long lastSequence) {
        deliveries.markSnapshotted(lastSequence);
    }

    /** The other node has the snapshot; later group messages return to their groups. */
    public void snapshotAccepted() {
        SessionPages pages = state.queue.pages();
        if (pages != null) {
            pages.forward(SegmentRecord.Type.MIGRATED);
        }
        deliveries.snapshotAccepted();
        freeze();
        outbox.unfinished().returnShared();
    }

    /** Writes the non-shared messages of a stale copy to pages, which go to the current owner. */
    public void pageNonShared() {
        deliveries.pageNonShared();
    }

    /** Deletes the records of non-shared subscriptions, which stay in effect until a restart. */
    public void eraseNonSharedSubscriptions() {
        subscriptions.values().stream()
                .filter(each -> each.worker() == null)
                .forEach(
                        each -> state.execute(new SessionChange.SubscriptionErased(each.filter())));
    }

    /** Every node routes to the new owner, so nothing more needs to be queued here. */
    public void unsubscribeNonShared() {
        List.copyOf(subscriptions.values()).stream()
                .filter(each -> each.worker() == null)
                .forEach(each -> session.subscriptionEditor().unsubscribe(each.filter()));
    }

    /** The session now lives on another node, and receives nothing more here. */
    public void removeMigrated() {
        state.execute(new SessionChange.Ended());
        outbox.end();
        session.releaseResources();
        state.erase();
        port.meter().count(Counter.SESSIONS_MOVED);
    }

    /**
     * Restores another node's snapshot into this new session, which stays frozen until the registry
     * decides on it.
     *
     * @param arrivalNumbers supplies this shard's arrival numbers
     */
    public void importSnapshot(
            SessionSnapshot snapshot, String from, Clock clock, LongSupplier arrivalNumbers) {
        Map<Long, Message> messages = SnapshotMessages.restore(snapshot, clock, arrivalNumbers);
        deduplicator().resume(snapshot.history());
        outbox.snapshotGap = snapshot.history().gap();
        if (snapshot.forwarding() == Forwarding.FOLLOWS) {
            outbox.held = new HeldMessages(snapshot, from, messages.values(), port.now());
            // Even while nothing is held: the purge stops the wait's clock if that node is away.
            outbox.schedulePurge();
        }
        SessionRecord imported = snapshot.session();
        state.username(imported.username());
        SessionChange updated =
                SessionCommands.update(
                        state,
                        imported.expiry(),
                        imported.offlineSince(),
                        imported.will(),
                        MigrationState.OFFERED);
        state.execute(updated);
        freeze();
        SessionRestorer restorer = session.restorer();
        snapshot.subscriptions()
                .forEach(record -> restorer.importRecord(record, generations.getAsLong()));
        snapshot.inbound().forEach(state::importInbound);
        PageTransfer manifest = snapshot.pages();
        List<DeliveryRecord> all = snapshot.deliveries();
        int ahead = manifest == null ? all.size() : manifest.ahead();
        importDeliveries(all.subList(0, ahead), messages);
        if (manifest != null) {
            state.queue.beginPaging(new SessionPages(session, List.of())).await(manifest);
            importDeliveries(all.subList(ahead, all.size()), messages);
        }
        Receipts receipts = port.sessionReceipts();
        if (receipts != null) {
            for (long identity : snapshot.history().seen()) {
                receipts.add(session.storeId(), identity, 0);
                receipts.put(batch(port), session.storeId(), identity, 0);
            }
            deliveries.renewReceipts(receipts, 2);
        }
        if (!snapshot.history().replays().isEmpty()) {
            outbox.replays().importSnapshot(snapshot.history().replays());
        }
        if (outbox.held != null) {
            deliveries.storeWait();
        }
        // Written last: the records may go in several batches, and a crash must not leave half a
        // session.
        state.execute(updated);
        outbox.schedulePurgeIfNeeded();
    }

    private void importDeliveries(List<DeliveryRecord> records, Map<Long, Message> messages) {
        SessionRestorer restorer = session.restorer();
        for (DeliveryRecord record : records) {
            Message message = messages.get(record.message());
            if (message != null) {
                restorer.importRecord(record, message);
                if (record.group().isEmpty()) {
                    deduplicator().admits(message);
                }
            }
        }
    }

    /**
     * Queues a page that a previous owner sends; false if it is for an earlier session of the
     * client.
     */
    public boolean importPage(
            SessionSnapshot batch,
            PageTransfer transfer,
            String sender,
            Clock clock,
            LongSupplier arrivalNumbers) {
        PageTransfer.Cursor from = transfer.segments().getFirst();
        MessageStore store = port.messageStore();
        SessionPages pages = state.queue.pages();
        if (store != null) {
            store.pager().forwarding().received();
        }
        if (outbox.held != null) {
            outbox.held.postpone(port.now());
        }
        Map<Long, Message> messages = SnapshotMessages.restore(batch, clock, arrivalNumbers);
        if ((pages != null && pages.receive(from, batch.deliveries(), messages))
                || batch.deliveries().isEmpty()) {
            return true;
        }
        if (!session.isDurable() || transfer.type() == PageTransfer.Type.UNANNOUNCED_BATCH) {
            importForwarded(batch, sender, clock, arrivalNumbers);
            return true;
        }
        return false;
    }

    /**
     * Queues the messages that a previous owner forwards. Duplicates are skipped, and messages that
     * no subscription matches any more are counted as dropped.
     */
    public void importForwarded(
            SessionSnapshot snapshot, String from, Clock clock, LongSupplier arrivalNumbers) {
        Map<Long, Message> messages = SnapshotMessages.restore(snapshot, clock, arrivalNumbers);
        boolean following = snapshot.session().migrationState() == MigrationState.TRANSFERRED;
        Deduplicator deduplicator = session.deduplicator;
        if (deduplicator != null) {
            deduplicator.heard(port.now());
        }
        // Once per message: the current subscriptions decide its copies and their options.
        List<Message> forwarded =
                snapshot.deliveries().stream()
                        .map(record -> messages.remove(record.message()))
                        .filter(Objects::nonNull)
                        .toList();
        // Pages hold messages from before the snapshot, which reach the session no other way.
        boolean remembered =
                !following
                        || snapshot.pages() != null
                        || (deduplicator != null
                                && deduplicator.hasNoGapSince(snapshot.history().gap()));

        HeldMessages held = following ? outbox.held : null;
        if (held == null) {
            forwarded.forEach(message -> importForwarded(message, following, remembered));
            return;
        }
        int rank = held.heard(from, snapshot.history().copy(), port.now());
        if (!forwarded.isEmpty()) {
            outbox.schedulePurge();
            deliveries.queueAhead(
                    held, rank, forwarded, message -> importForwarded(message, true, remembered));
        }
        if (snapshot.forwarding() == Forwarding.ENDED) {
            held.ended(from, snapshot.history().copy());
            outbox.releaseHeld();
        } else if (!forwarded.isEmpty()) {
            deliveries.storeWait();
        }
    }

    /** False if the message is skipped. */
    private boolean importForwarded(Message message, boolean following, boolean remembered) {
        Deduplicator deduplicator = session.deduplicator;
        if (!subscriptions.matchesNonShared(message)) {
            port.meter()
                    .dropMessage(DropReason.SESSION_ENDED, session, message, session.clientId());
        } else if ((deduplicator == null || deduplicator.admits(message)) && isNew(message)) {
            boolean certainlyNew =
                    ((following || port.hasAllReceipts(session.clientId()))
                                    && message.qos() == 2
                                    && port.sessionReceipts() != null
                                    && session.isDurable())
                            || (remembered
                                    && deduplicator != null
                                    && deduplicator.isSureOf(message, following, port.now()));
            session.plainGrants(message)
                    .forEach(grant -> deliver(message, grant, following, certainlyNew));
            return true;
        }
        return false;
    }

    /** A stale copy has no place among the previous owners, so its messages wait for them all. */
    private void deliver(Message message, Grant grant, boolean following, boolean certainlyNew) {
        if (!certainlyNew && grant.qosOf(message) == 2) {
            port.meter().dropMessage(DropReason.UNCERTAIN, session, message, session.clientId());
            return;
        }
        if (!certainlyNew) {
            port.meter().count(Counter.CLUSTER_UNCERTAIN);
        }
        if (following) {
            outbox.deliverNonShared(message, grant);
        } else {
            outbox.deliverDirect(message, grant);
        }
    }

    /** Records no arrival number, since another shard may give the direct copy the same one. */
    private boolean isNew(Message forwarded) {
        Receipts receipts = port.sessionReceipts();
        return receipts == null
                || (!receipts.contains(session.storeId(), forwarded.identity())
                        && (forwarded.qos() < 2 || isFirstCopy(session, port, forwarded, 0)));
    }

    /** Starts deduplication, since messages may arrive both directly and forwarded. */
    public Deduplicator deduplicator() {
        if (session.deduplicator == null) {
            session.deduplicator = new Deduplicator(port.now());
        }
        return session.deduplicator;
    }

    /** Call when a stored session is acquired: only a recovered one has no deduplicator yet. */
    public void resumeDeduplication() {
        if (session.deduplicator == null) {
            session.deduplicator = Deduplicator.afterRecovery(port.now());
        }
    }

    /**
     * Continues the deduplication of the session that this one replaces, whose forwarded messages
     * may match the new subscriptions too.
     */
    public void inheritDeduplication(Session before) {
        session.deduplicator = before.deduplicator;
    }
}
