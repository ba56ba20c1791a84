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
 * The commands of a session: each looks at the state, leaves it as it is, and says what is to be
 * replied and what is to change. Numbers and references to stored messages are taken on the way, so
 * what is decided has to be executed. On the session's shard.
 */
final class Handlers {
    private Handlers() {}

    /** A session that is given an expiry on a node with a store becomes durable. */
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
     * UNSUBSCRIBE from one filter; replies with the subscription that ends. Null if there is none.
     */
    static @Nullable Decision<Subscription> unsubscribe(
            SessionState state, SubscriptionFilter filter) {
        Subscription subscription = state.subscriptions.get(filter);
        return subscription == null ? null : new Decision<>(subscription, new Change.Left(filter));
    }

    /** PUBREL; replies whether there is such a message. */
    static Decision<Boolean> pubrel(SessionState state, int packetId) {
        boolean known = state.inbound.get(packetId);
        return new Decision<>(known, known ? new Change.Owned(packetId, false) : null);
    }

    /** A delivery is to wait. */
    static Change queue(SessionState state, Waiting next) {
        return new Change.Queued(next.keptBy(state.diary.place(next)), next.keep());
    }

    /**
     * A delivery is to be sent, be it the first of the queue. Like the changes of acknowledgements
     * it carries its reply, the exchange: one object less for each message.
     *
     * @param replayed whether it is a retained message that a new subscription gets
     */
    static Change.Sent send(SessionState state, Waiting next, int packetId, boolean replayed) {
        boolean waited = state.queue.isFirst(next);
        Keep before = next.keep();
        Keep keep = waited && state.diary.isInTurn(before) ? before : state.diary.place(next);
        Outbound outbound = new Outbound(next, keep, packetId, replayed);
        return new Change.Sent(outbound, before, waited);
    }

    /** Like the next two, null if there is no such exchange. */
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

    /** Some of what waits is to leave the queue; replies with it, in order. */
    static Decision<List<Waiting>> dequeue(
            SessionState state, Predicate<Waiting> which, Fate fate) {
        List<Waiting> leaving = state.queue.select(which);
        return new Decision<>(leaving, new Change.Dequeued(leaving, fate));
    }
}
