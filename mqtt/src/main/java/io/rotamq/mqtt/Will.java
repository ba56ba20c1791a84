package io.rotamq.mqtt;

import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * The message that the server publishes for a client that went without a normal DISCONNECT.
 *
 * @param delay seconds to wait, 0 to 0xFFFFFFFF
 * @param messageExpiry seconds from the publication on, -1 if absent
 * @param properties encoded, to be forwarded unchanged; as in {@link Publish}
 * @param username of the CONNECT, so that the will can be authorised again when it is due; empty
 *     for an anonymous client, null if it was not recorded
 */
public record Will(
        TopicName topic,
        byte[] payload,
        int qos,
        boolean retain,
        long delay,
        long messageExpiry,
        byte[] properties,
        @Nullable String username) {

    /** A will whose user is not recorded. */
    public Will(
            TopicName topic,
            byte[] payload,
            int qos,
            boolean retain,
            long delay,
            long messageExpiry,
            byte[] properties) {
        this(topic, payload, qos, retain, delay, messageExpiry, properties, null);
    }

    public Will withUsername(@Nullable String name) {
        return new Will(topic, payload, qos, retain, delay, messageExpiry, properties, name);
    }
}
