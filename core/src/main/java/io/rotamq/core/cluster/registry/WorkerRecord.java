package io.rotamq.core.cluster.registry;

import io.rotamq.core.plaingroup.choice.ClientChoice;
import io.rotamq.core.plaingroup.choice.JoinTerms;
import io.rotamq.mqtt.Publish;
import java.util.List;

/**
 * The registry record of a worker: what other nodes need to dispatch to it.
 *
 * @param qos the granted QoS
 * @param online whether its client is connected
 * @param persistent whether the session outlives its connection
 * @param durable whether the session survives a restart of its node
 * @param window the limit on its unacknowledged messages
 * @param maximumPacketSize its client's Maximum Packet Size, in bytes
 * @param keys globs of the routing keys that it accepts; empty for every key
 * @param identifier its Subscription Identifier, which counts towards the packet size; 0 for none
 */
public record WorkerRecord(
        int qos,
        boolean online,
        boolean persistent,
        boolean durable,
        int window,
        long maximumPacketSize,
        List<String> keys,
        int identifier,
        JoinTerms terms) {
    /** Assumed for a record without the field. */
    private static final int LARGEST_IDENTIFIER = 268_435_455;

    /** Allows for the largest Subscription Identifier. */
    public WorkerRecord(
            int qos,
            boolean online,
            boolean persistent,
            boolean durable,
            int window,
            long maximumPacketSize,
            List<String> keys) {
        this(
                qos,
                online,
                persistent,
                durable,
                window,
                maximumPacketSize,
                keys,
                LARGEST_IDENTIFIER,
                JoinTerms.NONE);
    }

    public static WorkerRecord parse(String text) {
        RecordFields fields = RecordFields.parse(text);
        String keys = fields.text("keys", "");
        return new WorkerRecord(
                (int) fields.number("qos", 0),
                fields.number("online", 0) != 0,
                fields.number("outlives", 0) != 0,
                fields.number("durable", 0) != 0,
                (int) fields.number("window", 1),
                fields.number("largest", Long.MAX_VALUE),
                keys.isEmpty() ? List.of() : List.of(keys.split("\n", -1)),
                (int) fields.number("identifier", LARGEST_IDENTIFIER),
                JoinTerms.of(
                        ClientChoice.parse(fields.text("choice", "")),
                        fields.number("tentative", 0) != 0));
    }

    /** Whether the MQTT 5 PUBLISH of a delivery is within the client's Maximum Packet Size. */
    public boolean fits(Publish publish, int deliveryQos) {
        if (maximumPacketSize == Long.MAX_VALUE) {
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
        return 1 + varintSize(remaining) + remaining <= maximumPacketSize;
    }

    private static int varintSize(long value) {
        return Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(value | 1), 7);
    }

    @Override
    public String toString() {
        RecordFields fields =
                new RecordFields()
                        .with("qos", qos)
                        .with("online", online ? 1 : 0)
                        .with("outlives", persistent ? 1 : 0)
                        .with("durable", durable ? 1 : 0)
                        .with("window", window);
        if (maximumPacketSize != Long.MAX_VALUE) {
            fields.with("largest", maximumPacketSize).with("identifier", identifier);
        }
        if (!keys.isEmpty()) {
            fields.with("keys", String.join("\n", keys));
        }
        ClientChoice choice = terms.choice();
        if (choice != null) {
            fields.with("choice", choice.toString());
        }
        return (terms.tentative() ? fields.with("tentative", 1) : fields).toString();
    }
}
