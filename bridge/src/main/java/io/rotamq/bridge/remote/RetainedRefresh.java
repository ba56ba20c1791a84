package io.rotamq.bridge.remote;

import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Asks the remote broker for its retained messages again, since it queues no QoS 0 change for a
 * session that is offline. On the bridges' thread.
 *
 * <p>The answer could overtake older messages in that session's queue. So each step waits for the
 * queue to be drained, which it is when all is acknowledged and a PINGREQ's round trip brings no
 * more. A topic that the answer lacks is asked for by name before it counts as deleted: brokers cut
 * long answers short, and some give none for a wildcard.
 */
final class RetainedRefresh {

    private static final long POLL_MILLIS = 250;

    /** A connection that is never drained is refreshed after so long, and again once it is. */
    private static final long OVERDUE_MILLIS = 5_000;

    /** The longest that the answer is expected to take, and the shortest time to the next. */
    private static final long REPLAY_MILLIS = 10_000;

    /** Some brokers look retained messages up after their SUBACK, and answer a PINGREQ first. */
    private static final long LOOKUP_MILLIS = 2_000;

    /**
     * A topic's second subscription may duplicate its messages, so it ends undecided after this.
     */
    private static final long CHECK_MILLIS = 30_000;

    /** Within the 50 subscriptions that some brokers allow. */
    private static final int CHECKED_AT_ONCE = 32;

    private static final long NEVER = Long.MAX_VALUE;

    private enum Step {
        NONE,
        REPLAYING,
        /** The next topics are to be asked for by name. */
        SELECTING,
        SUBSCRIBING,
        CHECKING
    }

    private final RemoteConnection connection;
    private final RemoteRequests requests;
    private final RemoteSession.RetainedState local;
    private final BooleanSupplier allAcknowledged;
    private final LongSupplier clock;

    /** The topics of this refresh that no retained message has come for. */
    private final Set<TopicName> missing = new LinkedHashSet<>();

    /** Those of them that are being asked for by name. */
    private final Set<TopicName> checking = new HashSet<>();

    /** Those of them that the bridge has published on since it asked. */
    private final Set<TopicName> outdated = new HashSet<>();

    private Step step = Step.NONE;
    private boolean due;
    private long queuedMessages;
    private long pollAt;
    private long overdueAt = NEVER;
    private long stepEnd;

    RetainedRefresh(
            RemoteConnection connection,
            RemoteRequests requests,
            RemoteSession.RetainedState local,
            BooleanSupplier allAcknowledged,
            LongSupplier clock) {
        this.connection = connection;
        this.requests = requests;
        this.local = local;
        this.allAcknowledged = allAcknowledged;
        this.clock = clock;
    }

    void afterConnect() {
        due = true;
        pollAt = clock.getAsLong();
        overdueAt = pollAt + OVERDUE_MILLIS;
    }

    /** A retained message from the remote broker was not retained here. */
    void afterMiss() {
        if (!due && step == Step.NONE) {
            pollAt = clock.getAsLong() + REPLAY_MILLIS;
        }
        due |= step != Step.REPLAYING;
    }

    void tick() {
        long now = clock.getAsLong();
        if (now >= overdueAt && requests.isSettled() && local.mayReplay(false)) {
            overdueAt = NEVER;
            requests.replay();
        }
        boolean subscribed = step == Step.SUBSCRIBING || step == Step.CHECKING;
        if (subscribed && now >= stepEnd && requests.isSettled()) {
            requests.endCheck();
            checking.clear();
            step = Step.SELECTING;
        }
        if ((due || step != Step.NONE) && now >= pollAt && isIdle()) {
            long before = queuedMessages;
            pollAt = NEVER;
            connection.ping(() -> {
                pollAt = clock.getAsLong() + POLL_MILLIS;
                if (queuedMessages == before && isIdle()) {
                    drained();
                }
            });
        }
    }

    private boolean isIdle() {
        return allAcknowledged.getAsBoolean() && requests.isSettled();
    }

    private void drained() {
        step =
                switch (step) {
                    case NONE -> local.mayReplay(true) ? replay() : Step.NONE;
                    case REPLAYING, SELECTING -> checkNext();
                    case SUBSCRIBING -> {
                        pollAt += LOOKUP_MILLIS;
                        yield Step.CHECKING;
                    }
                    case CHECKING -> endCheck();
                };
    }

    private Step replay() {
        due = false;
        overdueAt = NEVER;
        stepEnd = clock.getAsLong() + REPLAY_MILLIS;
        missing.addAll(local.mirroredTopics());
        requests.replay();
        return Step.REPLAYING;
    }

    private Step checkNext() {
        outdated.clear();
        if (missing.isEmpty()) {
            return Step.NONE;
        }
        List<TopicName> topics = missing.stream().limit(CHECKED_AT_ONCE).toList();
        checking.addAll(topics);
        stepEnd = clock.getAsLong() + CHECK_MILLIS;
        requests.check(topics);
        return Step.SUBSCRIBING;
    }

    private Step endCheck() {
        requests.endCheck().stream().filter(checking::contains).forEach(local::absent);
        checking.forEach(missing::remove);
        checking.clear();
        return Step.SELECTING;
    }

    /** Takes each outbound message. */
    void published(Publish message) {
        if (step == Step.REPLAYING && message.retain() && missing.contains(message.topic())) {
            outdated.add(message.topic());
        }
    }

    /** Whether the remote broker has replaced this copy with a later message of the bridge. */
    boolean isOutdated(Publish copy) {
        return outdated.contains(copy.topic());
    }

    /** Takes each inbound message, and returns whether it is a copy that was asked for. */
    boolean isReplay(Publish message) {
        queuedMessages += message.qos() > 0 ? 1 : 0;
        if (step == Step.NONE || !message.retain() || !missing.remove(message.topic())) {
            return false;
        }
        return checking.remove(message.topic())
                || (step == Step.REPLAYING && clock.getAsLong() < stepEnd);
    }
}
