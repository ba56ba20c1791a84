package io.rotamq.core.session;

import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.session.SessionChange.Disposition;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a session's state machine. Each reads the state without changing it, and returns
 * the reply and the {@link SessionChange} to apply. A command may allocate ids and retain stored
 * messages, so the caller must execute the change. Runs on the session's shard.
 */
final class SessionCommands {
    private SessionCommands() {}

    /**
     * Updates the session record. On a node with a store, a non-zero expiry makes the session
     * durable.
     */
    static SessionChange update(
            SessionState state,
            long expiry,
            long offlineSince,
            @Nullable Will will,
            MigrationState migrationState) {
        SessionRecord before = state.record();
        long id = before.id() == 0 && expiry > 0 ? state.writer.nextId() : before.id();
        return new SessionChange.SessionUpdated(
                new SessionRecord(
                        id,
                        before.clientId(),
                        expiry,
                        offlineSince,
                        will,
                        migrationState,
                        before.username()));
    }

    /** SUBSCRIBE to one filter. */
    static CommandResult<SubscribeResult> subscribe(
            SessionState state, SubscriptionFilter filter, Grant grant, KeyFilter keys) {
        Subscription before = state.subscriptions.get(filter);
        if (!state.subscriptions.hasMemoryFor(filter, keys)) {
            return new CommandResult<>(SubscribeResult.NO_MEMORY, null);
        }
        if (before == null && !state.subscriptions.groupAccepts(filter)) {
            return new CommandResult<>(SubscribeResult.GROUP_FULL, null);
        }
        long since = before == null ? grant.generations()[0] : before.since();
        return new CommandResult<>(
                before == null ? SubscribeResult.NEW : SubscribeResult.REPLACED,
                new SessionChange.SubscriptionAdded(
                        Subscription.record(state.record().id(), filter, grant, since, keys)));
    }

    /**
     * UNSUBSCRIBE from one filter. Replies with the removed subscription; null if there is none.
     */
    static @Nullable CommandResult<Subscription> unsubscribe(
            SessionState state, SubscriptionFilter filter) {
        Subscription subscription = state.subscriptions.get(filter);
        return subscription == null
                ? null
                : new CommandResult<>(subscription, new SessionChange.SubscriptionRemoved(filter));
    }

    /** PUBREL. Replies whether the packet identifier was known. */
    static CommandResult<Boolean> pubrel(SessionState state, int packetId) {
        boolean known = state.awaitsPubrel(packetId);
        return new CommandResult<>(
                known, known ? new SessionChange.InboundQos2(packetId, false) : null);
    }

    /** Appends a delivery to the send queue. */
    static SessionChange.Queued queue(SessionState state, QueuedDelivery next) {
        return new SessionChange.Queued(next.withRef(state.writer.nextRef(next)), next.ref());
    }

    /**
     * Puts a new delivery, or the head of the queue, in flight. Like the acknowledgement commands
     * it returns the bare change, which saves one object per message.
     *
     * @param replayed whether it is a retained message for a new subscription
     */
    static SessionChange.Sent send(
            SessionState state, QueuedDelivery next, int packetId, boolean replayed) {
        boolean fromQueue = state.queue.isFirst(next);
        MessageRef before = next.ref();
        MessageRef ref =
                fromQueue && state.writer.keepsSequence(before)
                        ? before
                        : state.writer.nextRef(next);
        InflightDelivery delivery = new InflightDelivery(next, ref, packetId, replayed);
        return new SessionChange.Sent(delivery, before, fromQueue);
    }

    /** The delivery that a PUBACK completes. Like the next two, null if none awaits the packet. */
    static @Nullable InflightDelivery puback(SessionState state, int packetId) {
        InflightDelivery delivery = state.inflight.get(packetId);
        return delivery != null && delivery.qos == 1 ? delivery : null;
    }

    /** A negative acknowledgement discards the message, for the group too [MQTT-4.8.2-6]. */
    static @Nullable SessionChange pubrec(SessionState state, int packetId, ReasonCode code) {
        InflightDelivery delivery = state.inflight.get(packetId);
        if (delivery == null || delivery.qos != 2) {
            return null;
        }
        if (code.isError() && delivery.stage == InflightDelivery.Stage.PUBLISHED) {
            return new SessionChange.Finished(delivery, Disposition.DONE);
        }
        return new SessionChange.PubrecReceived(delivery);
    }

    static @Nullable InflightDelivery pubcomp(SessionState state, int packetId) {
        InflightDelivery delivery = state.inflight.get(packetId);
        return delivery != null && delivery.stage == InflightDelivery.Stage.RELEASED
                ? delivery
                : null;
    }

    /** Removes the matching deliveries from the send queue, and replies with them in order. */
    static CommandResult<List<QueuedDelivery>> dequeue(
            SessionState state, Predicate<QueuedDelivery> which, Disposition disposition) {
        List<QueuedDelivery> leaving = state.queue.select(which);
        return new CommandResult<>(leaving, new SessionChange.Dequeued(leaving, disposition));
    }
}
