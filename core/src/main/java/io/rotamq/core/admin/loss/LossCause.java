package io.rotamq.core.admin.loss;

import io.rotamq.core.port.DropReason;
import org.jspecify.annotations.Nullable;

/** Why acknowledged messages were lost and how to prevent it, for every place that shows a loss. */
public enum LossCause {
    QUEUE_FULL(
            "The session's queue was full: it outgrew its quota, which ends the session, or reached"
                    + " a limit that is set.",
            "Use a persistent session, and raise storage.queues.max-bytes or the session.max-queued"
                    + " limits. `rotamq clients show` names the limit in force."),
    QUEUED_TOO_LONG(
            "They were queued for longer than session.max-queued-age.",
            "Raise session.max-queued-age, or reconnect the client sooner."),
    TOO_LARGE(
            "They were larger than the receiver's Maximum Packet Size.",
            "Raise that size in the client, or publish smaller messages."),
    BACKLOG_FULL(
            "The group's backlog was full.",
            "Add workers, or keep the backlog in a stream with `rotamq groups make-durable`."),
    KEY_QUEUE_FULL(
            "The queue of one key was full.",
            "Choose a key with more values, or raise sharing.backlog.max-lane-messages."),
    KEY_FILTERED(
            "No worker's key filter matched their key.",
            "Cover every key with a worker's key-filter, or set unmatched-keys to hold on a durable"
                    + " group."),
    GROUP_ENDED(
            "The group ended with its last session.",
            "Create it with `rotamq groups create`, so that it keeps its jobs without workers."),
    REJECTED(
            "The receiver rejected them with an error code.",
            "Check the receiver's log. In a group, set on-reject to redeliver or dead_letter."),
    QOS2_SESSION_ENDED(
            "A worker's session ended during their QoS 2 delivery.",
            "Subscribe with QoS 1, so that another worker can take over."),
    SESSION_ENDED(
            "The session ended before the client had acknowledged them.",
            "Connect without a clean start, and with a session expiry longer than the client's"
                    + " downtime."),
    ACCESS_REVOKED(
            "The subscriber lost its access while they were queued.",
            "If that was not intended, allow the topic again in its access rules."),
    MEMORY(
            "Queued messages reached limits.memory.",
            "Raise limits.memory, or use persistent sessions, whose queues continue on disk."),
    STORAGE(
            "A node could not store them.",
            "Free disk space on that node, and check its log for storage errors."),
    RETAINED_FULL(
            "There was no room to retain them, so they were refused or, at QoS 0, only delivered.",
            "Raise retained.max-messages or retained.max-bytes, or delete retained messages."),
    UNCERTAIN(
            "A node was lost while it may have been delivering them, and they must not be"
                    + " duplicated.",
            "Use QoS 1 and a durable group, which delivers them again."),
    PEER_LOST(
            "The subscriber's node was lost, unreachable or too far behind.",
            "Check that node and its link. Messages for persistent sessions wait for it a day, or"
                    + " without loss if cluster.replicas is 3."),
    MAX_ATTEMPTS(
            "Their attempts were used up, and they could not be kept as dead letters.",
            "Enable storage, or subscribe to the group's dead-letter-topic."),
    RETENTION(
            "The stream's retention removed them before they were acknowledged or redriven.",
            "Raise the stream's retention limits, add workers, or handle dead letters sooner."),
    BRIDGE_HOPS(
            "They had crossed as many bridges as max-hops allows.",
            "Remove the cycle of bridges, or raise the bridge's max-hops."),
    BRIDGE_SESSION_LOST(
            "The remote broker lost the bridge's session. Each such loss counts as one message,"
                    + " since the number that waited in it is unknown.",
            "Enable persistence at the remote broker, and let it keep a session for longer than an"
                    + " outage lasts."),
    UNREADABLE(
            "They could not be read back from disk.",
            "Check the disk, and look for page_unreadable in the node's log."),
    NOT_DELAYED(
            "Their $delayed topic was invalid, or the store of delayed messages was full.",
            "Publish to $delayed/SECONDS/TOPIC, or raise delayed.max-messages and"
                    + " delayed.max-bytes. The log names the topics.");

    private final String cause;
    private final String fix;

    LossCause(String cause, String fix) {
        this.cause = cause;
        this.fix = fix;
    }

    /** Null if a drop for that reason is not a loss. */
    public static @Nullable LossCause of(DropReason reason) {
        return switch (reason) {
            // Only QoS 0 is dropped for these.
            case OFFLINE, SLOW_READER, NO_MEMBER -> null;
            // The publish was not accepted.
            case BACKLOG_REJECTED,
                    CONTROL_CHARACTERS,
                    AUTHORIZATION_UNAVAILABLE,
                    STREAM_LIMIT,
                    CONNECTION_CLOSED ->
                    null;
            // The publisher or an operator asked for it.
            case EXPIRED, PURGED, RETAINED_DELETED -> null;
            case QUEUE_FULL -> QUEUE_FULL;
            case QUEUED_TOO_LONG -> QUEUED_TOO_LONG;
            case TOO_LARGE -> TOO_LARGE;
            case BACKLOG_FULL -> BACKLOG_FULL;
            case LANE_FULL -> KEY_QUEUE_FULL;
            case KEY_FILTERED -> KEY_FILTERED;
            case GROUP_ENDED -> GROUP_ENDED;
            case NEGATIVE_ACK -> REJECTED;
            case QOS2_SESSION_ENDED -> QOS2_SESSION_ENDED;
            case SESSION_ENDED -> SESSION_ENDED;
            case NOT_AUTHORIZED -> ACCESS_REVOKED;
            case MEMORY -> MEMORY;
            case STORAGE -> STORAGE;
            case RETAINED_FULL -> RETAINED_FULL;
            case UNCERTAIN -> UNCERTAIN;
            case PEER_LOST -> PEER_LOST;
            case MAX_ATTEMPTS -> MAX_ATTEMPTS;
            case RETENTION -> RETENTION;
            case UNREADABLE -> UNREADABLE;
            case BRIDGE_LOOP -> BRIDGE_HOPS;
            case BRIDGE_SESSION_LOST -> BRIDGE_SESSION_LOST;
            case NOT_DELAYED -> NOT_DELAYED;
        };
    }

    public String cause() {
        return cause;
    }

    public String fix() {
        return fix;
    }
}
