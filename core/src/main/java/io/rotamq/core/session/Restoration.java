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
 * Rebuilds a session from records, by turning them back into the {@linkplain Change changes} that
 * wrote them. Records from the local store are only replayed; those of a migration snapshot are
 * also written. In-flight deliveries keep their packet identifiers [MQTT-4.4.0-1]. Runs on the
 * session's shard or, during recovery, before the shard starts.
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

    /** Restores the session record; call this first. */
    public void restore(SessionRecord record) {
        state.replay(new Change.Described(record));
    }

    /** Restores a stored subscription; call in order of creation. */
    public void restore(SubscriptionRecord record) {
        state.replay(joined(record));
    }

    /** Adds a subscription of a migration snapshot, with a new generation of this node. */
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
     * Resumes an interrupted replay of retained messages; call after restoring the subscriptions.
     *
     * @param retained the retained messages that match now
     * @param passed the topics that were already sent
     * @return false if the subscription no longer exists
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

    /**
     * Restores a stored delivery; call in sequence order, after the subscriptions of all sessions.
     */
    public void restore(DeliveryRecord record, Message message) {
        Stored stored = Objects.requireNonNull(message.stored());
        stored.restored();
        Keep keep = new Keep(stored, record.session(), record.sequence(), record.group());
        Grant grant = sameOrNew(record.terms());
        Member member = member(record.group(), grant);
        Hold hold = member == null ? null : member.group().restoreHold(message);
        changes(record, new Waiting(message, grant, member, hold, keep), state::replay);
    }

    /** Adds a delivery of a migration snapshot; call in sequence order. */
    void unpack(DeliveryRecord record, Message message) {
        Grant grant = grant(record.terms());
        Member member = member(record.group(), grant);
        Hold hold = member == null ? null : port.adopt(member.group(), message);
        Waiting waiting = new Waiting(message, grant, member, hold, null);
        changes(record, waiting.keptBy(state.diary.place(waiting)), state::execute);
    }

    /** Reuses the previous delivery's grant if it is equal, as it mostly is, to save memory. */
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

    /** Emits the changes that bring a delivery to its recorded stage. */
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
     * Null for a plain delivery, or if the group has ended. A session that has left the group
     * completes what it was sent, and returns the rest when it ends.
     */
    private @Nullable Member member(String group, Grant grant) {
        SubscriptionFilter filter = group.isEmpty() ? null : SubscriptionFilter.parse(group);
        return filter == null ? null : state.subscriptions.memberOrFormer(filter, grant);
    }
}
