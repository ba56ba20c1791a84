package io.rotamq.core.session;

import io.rotamq.core.durable.Keep;
import io.rotamq.core.durable.SessionRecord;
import io.rotamq.core.durable.SessionRecord.Custody;
import io.rotamq.core.session.Change.Fate;
import io.rotamq.core.session.SendQueue.Waiting;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.KeyFilter;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a session's state machine. Each reads the state without changing it, and returns
 * the reply and the {@link Change} to apply. A command may allocate ids and retain stored messages,
 * so the caller must execute the change. Runs on the session's shard.
 */
final class Handlers {
    private Handlers() {}

    /**
     * Updates the session record. On a node with a store, a non-zero expiry makes the session
     * durable.
     */
    static Change describe(
            SessionState state, long expiry, long away, @Nullable Will will, Custody custody) {
        SessionRecord before = state.record();
        long id = before.id() == 0 && expiry > 0 ? state.diary.nextNumber() : before.id();
        return new Change.Described(
                new SessionRecord(
                        id, before.clientId(), expiry, away, will, custody, before.username()));
    }

    /** SUBSCRIBE to one filter. */
    static Decision<Subscribed> subscribe(
            SessionState state, SubscriptionFilter filter, Grant grant, KeyFilter keys) {
        Subscription before = state.subscriptions.get(filter);
        if (!state.subscriptions.affords(filter, keys)) {
            return new Decision<>(Subscribed.EXHAUSTED, null);
        }
        if (before == null && !state.subscriptions.findsPlace(filter)) {
            return new Decision<>(Subscribed.GROUP_FULL, null);
        }
        long since = before == null ? grant.generations()[0] : before.since();
        return new Decision<>(
                before == null ? Subscribed.NEW : Subscribed.REPLACED,
                new Change.Joined(
                        Subscription.record(state.record().id(), filter, grant, since, keys)));
    }

    /**
     * UNSUBSCRIBE from one filter. Replies with the removed subscription; null if there is none.
     */
    static @Nullable Decision<Subscription> unsubscribe(
            SessionState state, SubscriptionFilter filter) {
        Subscription subscription = state.subscriptions.get(filter);
        return subscription == null ? null : new Decision<>(subscription, new Change.Left(filter));
    }

    /** PUBREL. Replies whether the packet identifier was known. */
    static Decision<Boolean> pubrel(SessionState state, int packetId) {
        boolean known = state.inbound.get(packetId);
        return new Decision<>(known, known ? new Change.Owned(packetId, false) : null);
    }

    /** Appends a delivery to the send queue. */
    static Change queue(SessionState state, Waiting next) {
        return new Change.Queued(next.keptBy(state.diary.place(next)), next.keep());
    }

    /**
     * Puts a new delivery, or the head of the queue, in flight. Like the acknowledgement commands
     * it returns the bare change, which saves one object per message.
     *
     * @param replayed whether it is a retained message for a new subscription
     */
    static Change.Sent send(SessionState state, Waiting next, int packetId, boolean replayed) {
        boolean waited = state.queue.isFirst(next);
        Keep before = next.keep();
        Keep keep = waited && state.diary.isInTurn(before) ? before : state.diary.place(next);
        Outbound outbound = new Outbound(next, keep, packetId, replayed);
        return new Change.Sent(outbound, before, waited);
    }

    /**
     * Like {@link #pubrec} and {@link #pubcomp}, returns null if no delivery awaits this packet.
     */
    static Change.@Nullable Finished puback(SessionState state, int packetId) {
        Outbound outbound = state.inflight.get(packetId);
        return finish(outbound != null && outbound.qos == 1 ? outbound : null);
    }

    /** A negative acknowledgement discards the message, for the group too [MQTT-4.8.2-6]. */
    static @Nullable Change pubrec(SessionState state, int packetId, ReasonCode code) {
        Outbound outbound = state.inflight.get(packetId);
        if (outbound == null || outbound.qos != 2) {
            return null;
        }
        if (code.isError() && outbound.stage == Outbound.Stage.PUBLISHED) {
            return finish(outbound);
        }
        return new Change.Received(outbound);
    }

    static Change.@Nullable Finished pubcomp(SessionState state, int packetId) {
        Outbound outbound = state.inflight.get(packetId);
        return finish(
                outbound != null && outbound.stage == Outbound.Stage.RELEASED ? outbound : null);
    }

    private static Change.@Nullable Finished finish(@Nullable Outbound outbound) {
        return outbound == null ? null : new Change.Finished(outbound, Fate.OVER);
    }

    /** Removes the matching deliveries from the send queue, and replies with them in order. */
    static Decision<List<Waiting>> dequeue(
            SessionState state, Predicate<Waiting> which, Fate fate) {
        List<Waiting> leaving = state.queue.select(which);
        return new Decision<>(leaving, new Change.Dequeued(leaving, fate));
    }
}
