package io.rotamq.core.retry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.io.ByteArrayOutputStream;

/**
 * A message that a subscription gave up.
 *
 * @param publisher client identifier of the original's publisher
 * @param subscription that gave it up, as {@code $share/name/filter}; it does not receive the dead
 *     letter
 */
public record DeadLetter(Publish original, String publisher, String subscription, Failure failure) {
    /** The client identifier under which dead letters are published, stored and forwarded. */
    public static final String CLIENT_ID = "$dead-letter";

    private static final int USER_PROPERTY = 0x26;

    /** Whether the original is a dead letter itself: publishing it again could loop. */
    public boolean isRepeated() {
        return publisher.equals(CLIENT_ID);
    }

    /** The original's payload and properties, then its origin; QoS 1, without retain or expiry. */
    public Publish toPublish(TopicName topic) {
        ByteArrayOutputStream properties = new ByteArrayOutputStream();
        properties.writeBytes(original.properties());
        append(properties, "original-topic", original.topic().toString());
        append(properties, "original-publisher", publisher);
        append(properties, "dead-letter-subscription", subscription);
        append(properties, "dead-letter-consumer", failure.consumer());
        append(properties, "dead-letter-reason", failure.reason().label());
        append(properties, "dead-letter-attempts", Integer.toString(failure.attempts()));
        return new Publish(
                topic, original.payload(), 1, false, false, 0, -1, properties.toByteArray());
    }

    private static void append(ByteArrayOutputStream out, String name, String value) {
        out.write(USER_PROPERTY);
        writeString(out, name);
        writeString(out, value);
    }

    /** Truncates between characters: a {@code $queue/} filter grows when it is spelled out. */
    private static void writeString(ByteArrayOutputStream out, String text) {
        byte[] utf8 = text.getBytes(UTF_8);
        int length = Math.min(utf8.length, 0xFFFF);
        while (length < utf8.length && (utf8[length] & 0xC0) == 0x80) {
            length--;
        }
        out.write(length >>> Byte.SIZE);
        out.write(length);
        out.write(utf8, 0, length);
    }
}
