package io.rotamq.core.session;

import io.rotamq.core.durable.DeliveryRecord;
import io.rotamq.core.durable.Keep;
import io.rotamq.core.durable.ReplayRecord;
import io.rotamq.core.durable.SessionRecord;
import io.rotamq.core.durable.Stored;
import io.rotamq.core.durable.SubscriptionRecord;
import io.rotamq.core.index.Replay;
import io.rotamq.core.port.Counter;
import io.rotamq.core.session.SendQueue.Waiting;
import io.rotamq.core.share.Hold;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads records as the {@linkplain Change changes} that wrote them: those of the store are
 * replayed, those of another node executed. So deliveries are in flight under their identifiers
 * again [MQTT-4.4.0-1]. Owned by the session's shard, which does not work yet when a store is read.
 */
public final class Restoration {
    private final SessionPort port;
    private final SessionState state;
    private final Replays replays;
    private @Nullable Grant latest;

    Restoration(SessionPort port, SessionState state, Replays replays) {
        this.port = port;
        this.state = state;
        this.replays = replays;
    }

    /** The session as it was stored; before all else. */
    public void restore(SessionRecord record) {
        state.replay(new Change.Described(record));
    }

    /** A subscription as it was stored; in the order in which they were made. */
    public void restore(SubscriptionRecord record) {
        state.replay(joined(record));
    }

    /** A subscription that another node packed: it is a new one here. */
    void unpack(SubscriptionRecord there, long generation) {
        state.execute(
                joined(
                        new SubscriptionRecord(
                                state.record().id(),
                                there.filter(),
                                there.options(),
                                there.identifier(),
                                generation,
                                generation,
                                there.keys())));
    }

    private Change joined(SubscriptionRecord record) {
        if (state.subscriptions.isBeyond(record.filter())) {
            port.meter().count(Counter.SUBSCRIPTIONS_BEYOND);
        }
        return new Change.Joined(record);
    }

    /**
     * Retained messages that a subscription was still to get, after all subscriptions.
     *
     * @param retained all that there are now
     * @param passed topics whose messages were sent
     * @return false if the subscription is no more
     */
    public boolean replay(ReplayRecord record, Replay<Message> retained, Set<TopicName> passed) {
        SubscriptionFilter filter = record.filter();
        Subscription subscription = filter == null ? null : state.subscriptions.get(filter);
        if (filter == null || subscription == null) {
            return false;
        }
        RetainedReplay messages = new RetainedReplay(filter, retained, subscription.grant(), true);
        passed.forEach(topic -> state.replay(new Change.RetainedSent(messages, topic)));
        state.replay(new Change.RetainedOwed(messages, record.number()));
        replays.restore(messages);
        return true;
    }

    /** A delivery as it was stored; in their order, after all subscriptions of all sessions. */
    public void restore(DeliveryRecord record, Message message) {
        Stored stored = Objects.requireNonNull(message.stored());
        stored.restored();
        Keep keep = new Keep(stored, record.session(), record.sequence(), record.group());
        Grant grant = sameOrNew(record.terms());
        Member member = member(record.group(), grant);
        Hold hold = member == null ? null : member.group().restoreHold(message);
        changes(record, new Waiting(message, grant, member, hold, keep), state::replay);
    }

    /** A delivery that another node packed; in their order. */
    void unpack(DeliveryRecord record, Message message) {
        Grant grant = grant(record.terms());
        Member member = member(record.group(), grant);
        Hold hold = member == null ? null : port.adopt(member.group(), message);
        Waiting waiting = new Waiting(message, grant, member, hold, null);
        changes(record, waiting.keptBy(state.diary.place(waiting)), state::execute);
    }

    /** As a rule the grant of the delivery before: many wait under the same one. */
    private Grant sameOrNew(DeliveryRecord.Terms terms) {
        Grant before = latest;
        if (before != null
                && before.qos() == terms.qos()
                && before.noLocal() == terms.noLocal()
                && before.retainAsPublished() == terms.retainAsPublished()
                && Arrays.equals(before.identifiers(), terms.identifiers())
                && Arrays.equals(before.generations(), terms.generations())) {
            return before;
        }
        Grant next = grant(terms);
        latest = next;
        return next;
    }

    static Grant grant(DeliveryRecord.Terms terms) {
        return new Grant(
                terms.qos(),
                terms.noLocal(),
                terms.retainAsPublished(),
                terms.identifiers(),
                terms.generations());
    }

    /** Those that bring a delivery as far as it was. */
    private static void changes(DeliveryRecord record, Waiting waiting, Consumer<Change> sink) {
        if (record.stage() == DeliveryRecord.Stage.WAITING) {
            sink.accept(new Change.Queued(waiting, null));
            return;
        }
        Outbound outbound =
                new Outbound(waiting, waiting.keep(), record.packetId(), record.terms().replayed());
        outbound.sent = true;
        sink.accept(new Change.Sent(outbound, null, false));
        if (record.stage() == DeliveryRecord.Stage.RELEASED) {
            sink.accept(new Change.Received(outbound));
        }
    }

    /**
     * Null for a plain delivery, and if the group has ended. A session that has left the group
     * completes what it was sent, and gives back the rest when it ends.
     */
    private @Nullable Member member(String group, Grant grant) {
        SubscriptionFilter filter = group.isEmpty() ? null : SubscriptionFilter.parse(group);
        return filter == null ? null : state.subscriptions.memberOrFormer(filter, grant);
    }
}
