package io.rotamq.core.session;

import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Connection;
import io.rotamq.core.publish.index.Replay;
import io.rotamq.core.publish.retained.RetainedReplay;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.session.flow.SendQuota;
import io.rotamq.core.store.ReplayRecord;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The retained messages still to be sent to a session's new subscriptions, one replay per SUBSCRIBE
 * filter. Owned by the session's shard.
 */
final class RetainedReplayQueue {
    /**
     * Beyond this many unfinished replays, a new replay replaces earlier ones of the same filter.
     */
    private static final int MANY_REPLAYS = 1_000;

    private final Deque<RetainedReplay> replays = new ArrayDeque<>(0);
    private final SessionPort port;
    private final SendQuota quota;
    private final DeliverySender sender;
    private final SessionState state;

    RetainedReplayQueue(
            SessionState state, SessionPort port, SendQuota quota, DeliverySender sender) {
        this.state = state;
        this.port = port;
        this.quota = quota;
        this.sender = sender;
    }

    boolean isEmpty() {
        return replays.isEmpty();
    }

    /** Queues the retained messages for a subscription. */
    RetainedReplay add(SubscriptionFilter filter, Replay<Message> retained, Grant grant) {
        if (replays.size() >= MANY_REPLAYS) {
            // A client that keeps subscribing without reading must not accumulate replays.
            stop(filter);
        }
        replays.add(new RetainedReplay(filter, retained, grant, false));
        return replays.getLast();
    }

    /** Queues them to be read later. */
    RetainedReplay hold(Subscription subscription) {
        SubscriptionFilter filter = subscription.filter();
        RetainedReplay replay = add(filter, port.retained(filter.filter()), subscription.grant());
        replay.hold();
        return replay;
    }

    void release(RetainedReplay replay) {
        replay.release(port.retained(replay.filter().filter()));
    }

    /** The session gets a message with RETAIN as it is published. */
    void deliveredLive(Message message) {
        replays.forEach(replay -> replay.deliveredLive(message));
    }

    /** Cancels the replays of a removed subscription [MQTT-3.10.4-2]. */
    void stop(SubscriptionFilter filter) {
        replays.removeIf(replay -> {
            boolean stops = replay.filter().equals(filter);
            if (stops) {
                state.execute(new SessionChange.ReplayFinished(replay));
            }
            return stops;
        });
    }

    /** Adds a recovered replay, which continues when the client connects. */
    void restore(RetainedReplay replay) {
        replays.add(replay);
    }

    /** The unfinished replays, for the session's next node; each is followed by its sent topics. */
    List<ReplayRecord> snapshot() {
        List<ReplayRecord> records = new ArrayList<>();
        long number = 0;
        for (RetainedReplay replay : replays) {
            records.add(ReplayRecord.of(SessionSnapshot.SESSION, ++number, replay.filter()));
            for (TopicName topic : replay.sentTopics()) {
                records.add(ReplayRecord.sentTopic(SessionSnapshot.SESSION, number, topic));
            }
        }
        return records;
    }

    /** Continues those replays with this node's retained messages. */
    void importSnapshot(List<ReplayRecord> records) {
        Map<Long, RetainedReplay> byId = new TreeMap<>();
        for (ReplayRecord record : records) {
            SubscriptionFilter filter = record.filter();
            Subscription subscription = filter == null ? null : state.subscriptions.get(filter);
            if (filter != null && subscription != null) {
                byId.put(
                        record.id(),
                        new RetainedReplay(
                                filter,
                                port.retained(filter.filter()),
                                subscription.grant(),
                                true));
            }
        }
        for (ReplayRecord record : records) {
            RetainedReplay replay = byId.get(record.id());
            if (replay != null && record.sentTopic() != null) {
                state.apply(new SessionChange.ReplayAdvanced(replay, record.sentTopic()));
            }
        }
        replays.addAll(byId.values());
        record();
    }

    /** Stores the unfinished replays of a durable session, so that they survive a restart. */
    void record() {
        if (!state.writer.isDurable()) {
            return;
        }
        for (RetainedReplay replay : replays) {
            if (replay.id() == 0) {
                state.execute(new SessionChange.ReplayRecorded(replay, state.writer.nextId()));
            }
        }
    }

    /** Sends one message or removes a finished replay; false if the client can take no more now. */
    boolean sendNext(Connection to) {
        RetainedReplay replay = replays.getFirst();
        if (replay.isHeld()) {
            return false;
        }
        Message message = replay.peek(port.now());
        if (message == null) {
            replays.removeFirst();
            state.execute(new SessionChange.ReplayFinished(replay));
            return true;
        }
        if (!state.subscriptions.mayReceive(message)) {
            replay.advance();
            return true;
        }
        boolean usesCredit = replay.grant().qosOf(message) > 0;
        if (!to.isWritable() || (usesCredit && !quota.take())) {
            sender.blockIfFull(to);
            return false;
        }
        replay.advance();
        sender.send(to, new QueuedDelivery(message, replay.grant(), null, null, null), true);
        if (state.record().expiry() > 0) {
            state.execute(new SessionChange.ReplayAdvanced(replay, message.topic()));
        }
        return true;
    }
}
