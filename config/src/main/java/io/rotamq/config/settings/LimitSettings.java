package io.rotamq.config.settings;

import static io.rotamq.config.parser.NumericTypes.GIB;
import static io.rotamq.config.parser.NumericTypes.KIB;
import static io.rotamq.config.parser.NumericTypes.MIB;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.Values;
import java.time.Duration;
import java.util.List;

/**
 * Limits that keep clients from exhausting the broker. Sizes are in bytes.
 *
 * @param maxConnections on all listeners together
 * @param connectTimeout from accepting a connection to the end of its CONNECT
 * @param maxConnectSize a separate limit, because the sender is not yet authenticated
 * @param maxSubscriptionsPerSession including shared ones
 * @param memory for the messages in all queues, backlogs and windows
 * @param outboundBuffer unsent output per connection, above which deliveries pause
 * @param mailbox the number of messages queued for one shard
 */
public record LimitSettings(
        int maxConnections,
        Duration connectTimeout,
        int maxPacketSize,
        int maxConnectSize,
        int maxSubscriptionsPerSession,
        int maxClientIdLength,
        long memory,
        int outboundBuffer,
        int mailbox) {

    /** The largest value that the Remaining Length of a packet can have. */
    private static final long LARGEST_PACKET = 268_435_455;

    static final Setting<Integer> MAX_CONNECTIONS =
            Setting.of(
                    "limits.max-connections",
                    NumericTypes.integer(1, 10_000_000),
                    "100000",
                    "The maximum number of MQTT connections on all listeners together. A further"
                            + " one displaces one that has not logged in, or is closed at once.");
    static final Setting<Duration> CONNECT_TIMEOUT =
            Setting.of(
                    "limits.connect-timeout",
                    NumericTypes.duration(Duration.ofMillis(100), Duration.ofMinutes(5)),
                    "10s",
                    "How long a new connection may take to send its whole CONNECT and have its"
                            + " login checked. Waiting for admission does not count.");
    static final Setting<Long> MAX_PACKET_SIZE =
            Setting.of(
                    "limits.max-packet-size",
                    NumericTypes.size(KIB, LARGEST_PACKET),
                    "1MiB",
                    "The largest accepted packet. MQTT 5 clients get it in CONNACK.");
    static final Setting<Long> MAX_CONNECT_SIZE =
            Setting.of(
                            "limits.max-connect-size",
                            NumericTypes.size(256, LARGEST_PACKET),
                            "256KiB",
                            "The largest CONNECT, including its will. Capped at"
                                    + " `limits.max-packet-size`.")
                    .with(Caveat.cappedBy("limits.max-packet-size"));
    static final Setting<Integer> MAX_SUBSCRIPTIONS_PER_SESSION =
            Setting.of(
                    "limits.max-subscriptions-per-session",
                    NumericTypes.integer(1, 1_000_000),
                    "10000",
                    "The maximum number of subscriptions per session, including shared ones;"
                            + " further ones are refused (0x97). Filters longer than 256 bytes may"
                            + " total 2 MiB.");
    static final Setting<Integer> MAX_CLIENT_ID_LENGTH =
            Setting.of(
                    "limits.max-client-id-length",
                    NumericTypes.integer(23, 65_535),
                    "65535",
                    "The longest client identifier in bytes; longer ones are refused (0x85). The"
                            + " standard requires at least 23.");
    static final Setting<Long> MEMORY =
            Setting.of(
                    "limits.memory",
                    NumericTypes.sizeOrShareOfHeap(MIB, 1024 * GIB),
                    "40%",
                    "Memory for the messages in all queues, backlogs and windows. Each group and"
                            + " session gets a [quota](../operations/memory.md) of it.");
    static final Setting<Long> OUTBOUND_BUFFER =
            Setting.of(
                    "limits.outbound-buffer",
                    NumericTypes.size(4 * KIB, 256 * MIB),
                    "256KiB",
                    "Unsent bytes per connection. Above it, deliveries to a slow reader pause until"
                            + " it catches up.");
    static final Setting<Integer> MAILBOX =
            Setting.of(
                    "limits.mailbox",
                    NumericTypes.integer(1024, 16_777_216),
                    "65536",
                    "The maximum number of messages queued for one shard by the others. Publishers"
                            + " wait while it is full.");

    static final Section SECTION =
            new Section(
                    "Limits",
                    "",
                    List.of(
                            MAX_CONNECTIONS,
                            CONNECT_TIMEOUT,
                            MAX_PACKET_SIZE,
                            MAX_CONNECT_SIZE,
                            MAX_SUBSCRIPTIONS_PER_SESSION,
                            MAX_CLIENT_ID_LENGTH,
                            MEMORY,
                            OUTBOUND_BUFFER,
                            MAILBOX));

    static LimitSettings of(Values values) {
        int maxPacketSize = values.get(MAX_PACKET_SIZE).intValue();
        return new LimitSettings(
                values.get(MAX_CONNECTIONS),
                values.get(CONNECT_TIMEOUT),
                maxPacketSize,
                Math.min(values.get(MAX_CONNECT_SIZE).intValue(), maxPacketSize),
                values.get(MAX_SUBSCRIPTIONS_PER_SESSION),
                values.get(MAX_CLIENT_ID_LENGTH),
                values.get(MEMORY),
                values.get(OUTBOUND_BUFFER).intValue(),
                values.get(MAILBOX));
    }
}
