package io.rotamq.core.registry;

import io.rotamq.mqtt.Publish;
import java.util.List;

/**
 * The registry record of a group member: what other nodes need to dispatch to it.
 *
 * @param qos the granted QoS
 * @param online whether its client is connected
 * @param outlives whether the session outlives its connection
 * @param durable whether the session survives a restart of its node
 * @param window the limit on its unacknowledged messages
 * @param largest its client's Maximum Packet Size, in bytes
 * @param keys globs of the routing keys that it accepts; empty for every key
 * @param identifier its Subscription Identifier, which counts towards the packet size; 0 for none
 */
public record MemberRecord(
        int qos,
        boolean online,
        boolean outlives,
        boolean durable,
        int window,
        long largest,
        List<String> keys,
        int identifier) {
    /** Assumed for a record without the field. */
    private static final int LARGEST_IDENTIFIER = 268_435_455;

    /** Allows for the largest Subscription Identifier. */
    public MemberRecord(
            int qos,
            boolean online,
            boolean outlives,
            boolean durable,
            int window,
            long largest,
            List<String> keys) {
        this(qos, online, outlives, durable, window, largest, keys, LARGEST_IDENTIFIER);
    }

    public static MemberRecord parse(String text) {
        Facts facts = Facts.parse(text);
        String keys = facts.text("keys", "");
        return new MemberRecord(
                (int) facts.number("qos", 0),
                facts.number("online", 0) != 0,
                facts.number("outlives", 0) != 0,
                facts.number("durable", 0) != 0,
                (int) facts.number("window", 1),
                facts.number("largest", Long.MAX_VALUE),
                keys.isEmpty() ? List.of() : List.of(keys.split("\n", -1)),
                (int) facts.number("identifier", LARGEST_IDENTIFIER));
    }

    /** Whether the MQTT 5 PUBLISH of a delivery is within the client's Maximum Packet Size. */
    public boolean fits(Publish publish, int deliveryQos) {
        if (largest == Long.MAX_VALUE) {
            return true;
        }
        long properties =
                (long) publish.properties().length
                        + (publish.messageExpiry() < 0 ? 0 : 1 + Integer.BYTES)
                        + (identifier == 0 ? 0 : 1 + varintSize(identifier));
        long header =
                (long) Short.BYTES
                        + publish.topic().length()
                        + (deliveryQos == 0 ? 0 : Short.BYTES);
        long remaining = header + varintSize(properties) + properties + publish.payload().length;
        return 1 + varintSize(remaining) + remaining <= largest;
    }

    private static int varintSize(long value) {
        return Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(value | 1), 7);
    }

    @Override
    public String toString() {
        Facts facts =
                new Facts()
                        .with("qos", qos)
                        .with("online", online ? 1 : 0)
                        .with("outlives", outlives ? 1 : 0)
                        .with("durable", durable ? 1 : 0)
                        .with("window", window);
        if (largest != Long.MAX_VALUE) {
            facts.with("largest", largest).with("identifier", identifier);
        }
        if (!keys.isEmpty()) {
            facts.with("keys", String.join("\n", keys));
        }
        return facts.toString();
    }
}
