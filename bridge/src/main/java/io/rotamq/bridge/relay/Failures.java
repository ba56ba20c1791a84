package io.rotamq.bridge.relay;

import io.rotamq.mqtt.topic.TopicName;

/**
 * Judges the failures of a message that the receiver has not explained: by its {@link GiveUpPolicy}
 * the first time, and by the {@link RefusedTopics} after that. One thread.
 */
final class Failures {

    /** How a message has failed, and how long a receiver may do that before it is probed. */
    enum Kind {
        /** The connection has ended, or the message was not answered. */
        DISCONNECT(10_000),
        /** PUBACK 0x83, which some brokers send while a queue of theirs is down. */
        REFUSAL(30_000);

        final long patienceMillis;

        Kind(long patienceMillis) {
            this.patienceMillis = patienceMillis;
        }
    }

    final RefusedTopics topics = new RefusedTopics();

    private long largestAccepted;

    void accepted(Transfer transfer, long now) {
        largestAccepted = Math.max(largestAccepted, transfer.bytes());
        topics.accepted(transfer.message().topic(), now);
    }

    /** Counts a failure that no other message explains, and returns whether to give it up. */
    boolean failed(Transfer transfer, Kind kind, long now) {
        TopicName topic = transfer.message().topic();
        if (transfer.message().qos() == 0) {
            // It is not kept for another attempt, so only its topic can be judged.
            topics.refused(transfer, true, false, now);
            return topics.isSuspended(transfer, now);
        }
        if (transfer.suspicion == null) {
            boolean large = kind == Kind.DISCONNECT && transfer.bytes() > largestAccepted;
            transfer.suspicion =
                    new GiveUpPolicy(
                            topic,
                            large ? transfer.bytes() : 0,
                            topics.hasRefused(now) ? 0 : kind.patienceMillis,
                            now);
        }
        boolean refused = topics.isRefused(topic, now) || transfer.suspicion.failed(now);
        if (refused) {
            topics.refused(transfer, kind == Kind.DISCONNECT, true, now);
        }
        return refused;
    }
}
