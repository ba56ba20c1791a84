package io.rotamq.bridge.relay;

import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The topics on which a receiver has refused messages without a clear reason, so that the next ones
 * hold up no others. A topic is forgotten once a message on it is accepted. One thread.
 */
final class RefusedTopics {

    /** After so many connections have ended over a topic, its messages are not tried for a time. */
    static final int MAX_DISCONNECTS = 3;

    static final long SUSPENSION_MILLIS = 60_000;

    private static final long MEMORY_MILLIS = 3_600_000;
    private static final long CAUTION_MILLIS = 120_000;
    private static final int MAX_TOPICS = 10_000;

    /** The latest refusal comes last. */
    private final SequencedMap<TopicName, Refusals> topics = new LinkedHashMap<>();

    /** Those that this connection has carried, while QoS 0 is in doubt. */
    private final Set<TopicName> carried = new HashSet<>();

    private long rememberUntil = Long.MIN_VALUE;
    private long watchQos0Until = Long.MIN_VALUE;
    private long doubtQos0Until = Long.MIN_VALUE;

    private static final class Refusals {
        long latest;
        int disconnects;

        /** The size may have been the cause, so smaller messages are still tried. */
        long smallest = Long.MAX_VALUE;

        /** Whether the receiver has taken other messages meanwhile, and so was not just full. */
        boolean proven;

        boolean isSuspended(long now) {
            return disconnects >= MAX_DISCONNECTS && now - latest < SUSPENSION_MILLIS;
        }
    }

    /**
     * @param proven whether the receiver is known not to be just full
     */
    void refused(Transfer transfer, boolean disconnected, boolean proven, long now) {
        TopicName topic = transfer.message().topic();
        Refusals known = of(topic, now);
        Refusals refusals = known == null ? new Refusals() : known;
        refusals.latest = now;
        refusals.disconnects += disconnected ? 1 : 0;
        refusals.smallest = Math.min(refusals.smallest, transfer.bytes());
        refusals.proven |= proven;
        topics.putLast(topic, refusals);
        if (topics.size() > MAX_TOPICS) {
            topics.pollFirstEntry();
        }
        if (proven) {
            rememberUntil = now + MEMORY_MILLIS;
        }
    }

    void accepted(TopicName topic, long now) {
        if (!topics.isEmpty()) {
            topics.remove(topic);
        }
        if (now < doubtQos0Until && carried.size() < MAX_TOPICS) {
            carried.add(topic);
        }
    }

    /** No message is to blame, as none was acknowledged; after the second time one is sought. */
    void disconnectedAfterQos0(long now) {
        if (now < watchQos0Until) {
            doubtQos0Until = now + CAUTION_MILLIS;
        }
        watchQos0Until = now + CAUTION_MILLIS;
        carried.clear();
    }

    /** Whether the message must be alone in flight, so that a failure can only be its own. */
    boolean isDoubtful(Publish message, long now) {
        return of(message.topic(), now) != null
                || (message.qos() == 0
                        && now < doubtQos0Until
                        && !carried.contains(message.topic()));
    }

    /** Whether one failure is enough to give up a message on the topic. */
    boolean isRefused(TopicName topic, long now) {
        Refusals refusals = of(topic, now);
        return refusals != null && refusals.proven;
    }

    /** Whether to give the message up without trying it. */
    boolean isSuspended(Transfer transfer, long now) {
        Refusals refusals = of(transfer.message().topic(), now);
        return refusals != null
                && refusals.isSuspended(now)
                && transfer.bytes() >= refusals.smallest
                && (refusals.proven || transfer.message().qos() == 0);
    }

    /** The topic that was suspended last; null if none is now. */
    @Nullable TopicName suspended(long now) {
        for (var each : topics.reversed().entrySet()) {
            if (each.getValue().isSuspended(now)) {
                return each.getKey();
            }
            if (now - each.getValue().latest >= SUSPENSION_MILLIS) {
                break;
            }
        }
        return null;
    }

    /** Whether the receiver has lately been shown to refuse single messages. */
    boolean hasRefused(long now) {
        return now < rememberUntil;
    }

    void clear() {
        topics.clear();
    }

    private @Nullable Refusals of(TopicName topic, long now) {
        Refusals refusals = topics.isEmpty() ? null : topics.get(topic);
        return refusals == null || now - refusals.latest > MEMORY_MILLIS ? null : refusals;
    }
}
