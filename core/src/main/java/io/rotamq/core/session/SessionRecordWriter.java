package io.rotamq.core.session;

import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.port.Batch;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.session.SessionChange.Disposition;
import io.rotamq.core.store.AnsweredPublishes;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.DeliveryRecord.Stage;
import io.rotamq.core.store.InboundRecord;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.ReplayRecord;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Collection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes the store records for a session's {@linkplain SessionChange changes}. For a session that
 * is not durable it only updates the backlog records of durable groups. Owned by the session's
 * shard.
 */
final class SessionRecordWriter {
    /** Null on a node without a store. */
    private final @Nullable MessageStore messageStore;

    /** The session's id in the store, which is never reused; 0 unless the session is durable. */
    private long id;

    private long lastSequence;

    /** The highest sequence number of a delivery that was sent. */
    private long lastSent;

    private boolean deletesSingly;

    /** Whether a replay of retained messages was ever recorded. */
    private boolean hasReplayRecords;

    private boolean closed;

    SessionRecordWriter(@Nullable MessageStore messageStore) {
        this.messageStore = messageStore;
    }

    // ---- used by commands

    boolean isDurable() {
        return id != 0;
    }

    boolean isClosed() {
        return closed;
    }

    long lastSequence() {
        return lastSequence;
    }

    /** Returns an id that was never used in this store; 0 without a store. */
    long nextId() {
        return messageStore == null ? 0 : messageStore.ids().next();
    }

    /**
     * Returns the store reference for a delivery: the next sequence number in a durable session,
     * otherwise its group's backlog record, if it has one. This may retain the stored message, so
     * the caller must execute the change that uses the reference.
     */
    @Nullable MessageRef nextRef(QueuedDelivery next) {
        MessageRef before = next.ref();
        if (!isDurable()) {
            return before == null ? null : before.inBacklog();
        }
        if (before != null) {
            return new MessageRef(before.stored(), id, lastSequence + 1, before.group());
        }
        return new MessageRef(
                messageStore().retain(next.message()), id, lastSequence + 1, group(next.worker()));
    }

    /**
     * Whether a delivery can keep its sequence number when it is sent. Resends follow sequence
     * order, so a delivery that was overtaken by a newer one needs a new number.
     */
    boolean keepsSequence(@Nullable MessageRef ref) {
        return ref != null && ref.sequence() > lastSent;
    }

    /** The worker's group as records name it; empty for a non-shared subscription. */
    static String group(@Nullable Worker worker) {
        return worker == null ? "" : worker.group().toString();
    }

    /** The stored form of a delivery's subscription options. */
    static DeliveryRecord.Options options(Grant grant, boolean replayed) {
        return new DeliveryRecord.Options(
                grant.qos(),
                grant.noLocal(),
                grant.retainAsPublished(),
                replayed,
                grant.identifiers(),
                grant.generations());
    }

    // ---- writing records

    void session(SessionRecord record) {
        if (record.id() != 0 && !closed) {
            record.put(batch());
        }
    }

    void subscribed(SubscriptionRecord record) {
        if (isWriting()) {
            record.put(batch());
        }
    }

    void unsubscribed(SubscriptionFilter filter) {
        if (isWriting()) {
            SubscriptionRecord.delete(batch(), id, filter);
        }
    }

    void inbound(AnsweredPublishes answered) {
        if (isWriting()) {
            new InboundRecord(id, 0, answered).put(batch());
        }
    }

    void inbound(int packetId, boolean awaitsPubrel) {
        if (isWriting() && awaitsPubrel) {
            new InboundRecord(id, packetId).put(batch());
        } else if (isWriting()) {
            new InboundRecord(id, packetId).delete(batch());
        }
    }

    void queued(QueuedDelivery queued, @Nullable MessageRef before) {
        MessageRef ref = queued.ref();
        if (ref != null) {
            moveRef(before, ref);
            delivery(ref, options(queued.grant(), false), Stage.QUEUED, 0);
        }
    }

    /**
     * A QoS 1 PUBLISH does not wait for this record's commit. After a crash before the commit, the
     * message is sent as a new delivery with another packet identifier.
     */
    void sent(InflightDelivery inflight, @Nullable MessageRef before) {
        MessageRef ref = inflight.ref;
        if (ref == null) {
            return;
        }
        moveRef(before, ref);
        if (ref.isBacklog() && inflight.qos == 2) {
            messageStore().markSent(ref);
        }
        delivery(
                ref,
                options(inflight.grant, inflight.replayed),
                Stage.PUBLISHED,
                inflight.packetId);
    }

    void pubrecReceived(InflightDelivery inflight) {
        MessageRef ref = inflight.ref;
        if (ref != null) {
            delivery(
                    ref,
                    options(inflight.grant, inflight.replayed),
                    Stage.RELEASED,
                    inflight.packetId);
        }
    }

    private void moveRef(@Nullable MessageRef before, MessageRef ref) {
        if (ref.isBacklog()) {
            messageStore().toBacklog(before);
        } else if (before != null && !before.equals(ref)) {
            messageStore().deleteRecord(before);
        }
    }

    private void delivery(
            MessageRef ref, DeliveryRecord.Options options, Stage stage, int packetId) {
        if (!ref.isBacklog()) {
            new DeliveryRecord(
                            id,
                            ref.sequence(),
                            ref.stored().id(),
                            options,
                            ref.group(),
                            stage,
                            packetId)
                    .put(batch());
        }
    }

    void removed(@Nullable MessageRef ref, Disposition disposition) {
        if (ref == null || disposition == Disposition.REASSIGNED) {
            return;
        }
        if (disposition == Disposition.RETURNED) {
            messageStore().toBacklog(ref);
        } else if (closed && !deletesSingly && !ref.isBacklog()) {
            // The range deletion in erase() removes its record.
            messageStore().release(ref.stored());
        } else {
            messageStore().drop(ref);
        }
    }

    void replayRecorded(
            long replayId, SubscriptionFilter filter, Collection<TopicName> sentTopics) {
        ReplayRecord.of(id, replayId, filter).put(batch());
        sentTopics.forEach(topic -> replayAdvanced(replayId, topic));
    }

    void replayAdvanced(long replayId, TopicName topic) {
        if (replayId != 0) {
            ReplayRecord.sentTopic(id, replayId, topic).put(batch());
        }
    }

    void replayFinished(long replayId) {
        if (replayId != 0) {
            ReplayRecord.delete(batch(), id, replayId);
        }
    }

    void ended() {
        if (isDurable()) {
            SessionRecord.delete(batch(), id, hasReplayRecords);
        }
    }

    void erase() {
        if (isDurable() && !deletesSingly) {
            SessionRecord.deleteDeliveries(batch(), id);
        }
    }

    private boolean isWriting() {
        return isDurable() && !closed;
    }

    private MessageStore messageStore() {
        return Objects.requireNonNull(messageStore);
    }

    private Batch batch() {
        return messageStore().journal().record();
    }

    // ---- used when changes are applied

    void open(long newId) {
        assert id == 0 : "a session keeps its id";
        id = newId;
    }

    /** Later deliveries get higher sequence numbers than this. */
    void skipSequences(long sequence) {
        lastSequence = Math.max(lastSequence, sequence);
    }

    void advanceSequence(@Nullable MessageRef ref, boolean sent) {
        if (ref != null) {
            lastSequence = Math.max(lastSequence, ref.sequence());
            lastSent = sent ? Math.max(lastSent, ref.sequence()) : lastSent;
        }
    }

    /**
     * Notes that other workers rely on delivery records of this session for an unknown time. When
     * the session ends, its remaining deliveries are then deleted one by one instead of as a range.
     */
    void deleteDeliveriesSingly() {
        deletesSingly = true;
    }

    void markReplayRecorded() {
        hasReplayRecords = true;
    }

    void close() {
        closed = true;
    }
}
