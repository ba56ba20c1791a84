package io.rotamq.core.port;

import java.util.Locale;

/** Why a message was discarded. Nothing is dropped without one of these being counted. */
public enum DropReason {
    /** QoS 0 for a subscriber that is not connected. */
    OFFLINE,
    /** QoS 0 for a subscriber that does not read fast enough. */
    SLOW_READER,
    /** The queue of a session is full. */
    QUEUE_FULL,
    /** Queued in a session for longer than the age limit. */
    QUEUED_TOO_LONG,
    /** The message expired before its delivery began. */
    EXPIRED,
    /** Larger than the subscriber's Maximum Packet Size. */
    TOO_LARGE,
    /** QoS 0 for a group in which no worker is available. */
    NO_MEMBER,
    /** The oldest message of a full backlog was evicted. */
    BACKLOG_FULL,
    /** The oldest message of a full per-key queue was evicted. */
    LANE_FULL,
    /** No worker of the group accepts this routing key. */
    KEY_FILTERED,
    /** Refused because the backlog is full and the group's policy is reject_new. */
    BACKLOG_REJECTED,
    /** The group ended with its last session. */
    GROUP_ENDED,
    /** A worker answered with a reason code of 0x80 or above. */
    NEGATIVE_ACK,
    /** A QoS 2 delivery was in progress when its session ended, so no other worker may get it. */
    QOS2_SESSION_ENDED,
    /** Queued or in flight for a non-shared subscription when the session ended. */
    SESSION_ENDED,
    /** The publisher may not publish to the topic, or the subscriber may no longer receive it. */
    NOT_AUTHORIZED,
    /** Refused for a control character in its topic or properties. */
    CONTROL_CHARACTERS,
    /** The broker's memory bound is reached. */
    MEMORY,
    /** The publisher was refused because the store is nearly full, or has failed. */
    STORAGE,
    /** A retained message was not stored because the store is full. */
    RETAINED_FULL,
    /** A lost node may have delivered it, and it must not be delivered twice. */
    UNCERTAIN,
    /** For non-shared subscribers of another node that was lost or unreachable for too long. */
    PEER_LOST,
    /** Its delivery attempts are used up, and no dead-letter subscription took it. */
    MAX_ATTEMPTS,
    /** A stream's retention removed it before a durable group acknowledged it. */
    RETENTION,
    /** An operator purged the backlog. */
    PURGED,
    /** An operator deleted the retained message. */
    RETAINED_DELETED,
    /** It was queued on disk, and could not be read back. */
    UNREADABLE,
    /** The authorization service gave no answer about the publish. */
    AUTHORIZATION_UNAVAILABLE,
    /** It waited for a rate limit, and its connection ended for an error or a revoked login. */
    CONNECTION_CLOSED,
    /** Refused because its stream holds as many waiting messages, or ids, as it may. */
    STREAM_LIMIT,
    /** A publish to {@code $delayed} was malformed, or could not be stored. */
    NOT_DELAYED,
    /** It came to a bridge that it had crossed before, or had crossed too many. */
    BRIDGE_LOOP,
    /** A remote broker has lost a bridge's session. Counted once, since its queue is unknown. */
    BRIDGE_SESSION_LOST;

    /** Label value of the metric, in snake case. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
