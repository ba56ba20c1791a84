package io.rotamq.config.settings;

import static io.rotamq.config.parser.NumericTypes.GIB;
import static io.rotamq.config.parser.NumericTypes.MIB;

import io.rotamq.config.parser.AutoType;
import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.core.port.OrAuto;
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
 * @param fixedLength whether the limit on queued messages, or the overflow policy, is not auto
 * @param fixedBytes the same for the limit on queued bytes
 * @param fixedOverflow whether the overflow policy is not auto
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
        boolean fixedOverflow) {

    /** The Session Expiry Interval that means "does not expire". */
    public static final Duration NEVER = Duration.ofSeconds(0xFFFF_FFFFL);

    private static final int MOST_QUEUED = 100_000_000;
    private static final long MOST_QUEUED_BYTES = 1024 * GIB;

    /** Which message is dropped when a session's queue is full. */
    public enum QueueOverflow {
        DROP_OLDEST,
        DROP_NEWEST
    }

    public static final Setting<Duration> MAX_EXPIRY =
            Setting.of(
                    "session.max-expiry",
                    NumericTypes.sessionExpiry(Duration.ZERO),
                    "4294967295",
                    "The maximum session expiry. MQTT 5 clients that request more get it in"
                            + " CONNACK, and persistent MQTT 3 sessions always have it."
                            + " 4294967295 (seconds): no expiry.");
    static final Setting<Integer> MAX_INFLIGHT =
            Setting.of(
                    "session.max-inflight",
                    NumericTypes.integer(1, 65_535),
                    "100",
                    "The maximum number of unacknowledged QoS 1 and 2 deliveries per client, unless"
                            + " its Receive Maximum is lower. This is also the window of a group's"
                            + " worker.");
    public static final Setting<OrAuto<Integer>> MAX_QUEUED_MESSAGES =
            Setting.of(
                    "session.max-queued-messages",
                    new AutoType<>(NumericTypes.integer(0, MOST_QUEUED), 1_000),
                    OrAuto.AUTO,
                    "The maximum number of queued messages per session; beyond it, messages are"
                            + " dropped. `auto`: as many as its"
                            + " [quota](../operations/durability.md#queues-on-disk) holds, or 1000"
                            + " if `queue-overflow` is set.");
    public static final Setting<OrAuto<Long>> MAX_QUEUED_BYTES =
            Setting.of(
                            "session.max-queued-bytes",
                            new AutoType<>(NumericTypes.size(0, MOST_QUEUED_BYTES), 16 * MIB),
                            OrAuto.AUTO,
                            "The maximum size of the queued messages per session; beyond it,"
                                    + " messages are dropped. `auto`: its quota, or 16MiB if"
                                    + " `queue-overflow` is set.")
                    .with(Caveat.BARE_BYTES);
    static final Setting<Duration> MAX_QUEUED_AGE =
            Setting.of(
                    "session.max-queued-age",
                    NumericTypes.duration(Duration.ZERO, Duration.ofDays(3_650)),
                    "0",
                    "The maximum age of a queued message, from its publish and including"
                            + " broker downtime. Older messages are dropped within seconds and"
                            + " counted as `queued_too_long`. 0: no limit.");
    static final Setting<OrAuto<QueueOverflow>> QUEUE_OVERFLOW =
            Setting.of(
                    "session.queue-overflow",
                    new AutoType<>(
                            ValueTypes.choice(QueueOverflow.class), QueueOverflow.DROP_OLDEST),
                    OrAuto.AUTO,
                    "Which message is dropped, and counted, when a session's queue is full. `auto`:"
                        + " the oldest at a limit that you have set; a session that outgrows its"
                        + " quota ends instead.");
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
                            MAX_QUEUED_AGE,
                            QUEUE_OVERFLOW,
                            MEMORY));

    /** Whether a limit holds for queues on disk. The largest values stand for none. */
    public boolean limitsQueues() {
        return (fixedLength && maxQueuedMessages < MOST_QUEUED)
                || (fixedBytes && maxQueuedBytes < MOST_QUEUED_BYTES);
    }

    static SessionSettings of(Values values) {
        OrAuto<Integer> length = values.get(MAX_QUEUED_MESSAGES);
        OrAuto<Long> bytes = values.get(MAX_QUEUED_BYTES);
        OrAuto<QueueOverflow> overflow = values.get(QUEUE_OVERFLOW);
        return new SessionSettings(
                values.get(MAX_EXPIRY),
                values.get(MAX_INFLIGHT),
                length.value(),
                bytes.value(),
                values.get(MAX_QUEUED_AGE),
                overflow.value(),
                values.get(MEMORY),
                length.holdsUnder(overflow),
                bytes.holdsUnder(overflow),
                !overflow.isAuto());
    }
}
