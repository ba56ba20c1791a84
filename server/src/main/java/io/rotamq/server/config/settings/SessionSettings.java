package io.rotamq.server.config.settings;

import static io.rotamq.server.config.parser.NumericTypes.GIB;
import static io.rotamq.server.config.parser.NumericTypes.MIB;

import io.rotamq.server.config.parser.Caveat;
import io.rotamq.server.config.parser.NumericTypes;
import io.rotamq.server.config.parser.Section;
import io.rotamq.server.config.parser.Setting;
import io.rotamq.server.config.parser.ValueTypes;
import io.rotamq.server.config.parser.Values;
import java.time.Duration;
import java.util.List;

/**
 * The limits of sessions and their queues. Sizes are in bytes.
 *
 * @param maxExpiry the maximum session expiry; {@link #NEVER} for no limit
 * @param maxInflight the maximum number of unacknowledged deliveries per client
 * @param maxQueuedMessages per session
 * @param maxQueuedBytes per session
 * @param maxQueuedAge from a message's arrival; zero for no limit
 * @param memory for all sessions together, excluding their messages
 * @param fixedLength whether the operator has changed the limit on queued messages, or the overflow
 *     policy
 * @param fixedBytes the same for the limit on queued bytes
 * @param offlineGrace how long the queue of an offline session goes on growing
 */
public record SessionSettings(
        Duration maxExpiry,
        int maxInflight,
        int maxQueuedMessages,
        long maxQueuedBytes,
        Duration maxQueuedAge,
        QueueOverflow queueOverflow,
        long memory,
        boolean fixedLength,
        boolean fixedBytes,
        Duration offlineGrace) {

    /** The Session Expiry Interval that means "does not expire". */
    public static final Duration NEVER = Duration.ofSeconds(0xFFFF_FFFFL);

    /** Which message is dropped when a session's queue is full. */
    public enum QueueOverflow {
        DROP_OLDEST,
        DROP_NEWEST
    }

    public static final Setting<Duration> MAX_EXPIRY =
            Setting.of(
                            "session.max-expiry",
                            NumericTypes.duration(Duration.ZERO, NEVER),
                            "4294967295",
                            "The maximum session expiry. MQTT 5 clients that request more get it in"
                                    + " CONNACK, and persistent MQTT 3 sessions always have it."
                                    + " 4294967295 (seconds): no expiry.")
                    .with(Caveat.BARE_SECONDS);
    static final Setting<Integer> MAX_INFLIGHT =
            Setting.of(
                    "session.max-inflight",
                    NumericTypes.integer(1, 65_535),
                    "100",
                    "The maximum number of unacknowledged QoS 1 and 2 deliveries per client, unless"
                            + " its Receive Maximum is lower. This is also the window of a share"
                            + " group's member.");
    public static final Setting<Integer> MAX_QUEUED_MESSAGES =
            Setting.of(
                    "session.max-queued-messages",
                    NumericTypes.integer(0, 100_000_000),
                    "1000",
                    "The maximum number of queued messages per session. While it and"
                        + " `queue-overflow` have their default values, a queue [grows beyond"
                        + " it](../operations/durability.md#queues-on-disk) until its client has"
                        + " been offline for `offline-grace`.");
    public static final Setting<Long> MAX_QUEUED_BYTES =
            Setting.of(
                            "session.max-queued-bytes",
                            NumericTypes.size(0, 1024 * GIB),
                            "16MiB",
                            "The maximum size of the queued messages per session. While it and"
                                + " `queue-overflow` have their default values, a queue may use its"
                                + " quota of disk or, while its client is connected, of memory.")
                    .with(Caveat.BARE_BYTES);
    static final Setting<Duration> OFFLINE_GRACE =
            Setting.of(
                            "session.offline-grace",
                            NumericTypes.duration(Duration.ZERO, Duration.ofDays(3_650)),
                            "15m",
                            "How long the queue of a persistent session goes on growing on disk"
                                + " after its client has disconnected, including broker downtime."
                                + " It then keeps the length that it has reached. 0: no grace.")
                    .with(Caveat.BARE_SECONDS);
    static final Setting<Duration> MAX_QUEUED_AGE =
            Setting.of(
                            "session.max-queued-age",
                            NumericTypes.duration(Duration.ZERO, Duration.ofDays(3_650)),
                            "0",
                            "The maximum age of a queued message, from its publish and including"
                                + " broker downtime. Older messages are dropped within seconds and"
                                + " counted as `queued_too_long`. 0: no limit.")
                    .with(Caveat.BARE_SECONDS);
    static final Setting<QueueOverflow> QUEUE_OVERFLOW =
            Setting.of(
                    "session.queue-overflow",
                    ValueTypes.choice(QueueOverflow.class),
                    "drop_oldest",
                    "Which message is dropped, and counted, when a session's queue is full.");
    static final Setting<Long> MEMORY =
            Setting.of(
                    "session.memory",
                    NumericTypes.sizeOrShareOfHeap(MIB, 1024 * GIB),
                    "20%",
                    "Memory for the identifiers, subscriptions and wills of all sessions, at least"
                            + " 2 KiB each. When it is used up, new sessions and subscriptions are"
                            + " refused (0x97).");
    static final Section SECTION =
            new Section(
                    "Sessions",
                    "",
                    List.of(
                            MAX_EXPIRY,
                            MAX_INFLIGHT,
                            MAX_QUEUED_MESSAGES,
                            MAX_QUEUED_BYTES,
                            OFFLINE_GRACE,
                            MAX_QUEUED_AGE,
                            QUEUE_OVERFLOW,
                            MEMORY));

    static SessionSettings of(Values values) {
        return new SessionSettings(
                values.get(MAX_EXPIRY),
                values.get(MAX_INFLIGHT),
                values.get(MAX_QUEUED_MESSAGES),
                values.get(MAX_QUEUED_BYTES),
                values.get(MAX_QUEUED_AGE),
                values.get(QUEUE_OVERFLOW),
                values.get(MEMORY),
                !values.isDefault(MAX_QUEUED_MESSAGES) || !values.isDefault(QUEUE_OVERFLOW),
                !values.isDefault(MAX_QUEUED_BYTES) || !values.isDefault(QUEUE_OVERFLOW),
                values.get(OFFLINE_GRACE));
    }
}
