package io.rotamq.core.stream.dispatch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import java.nio.ByteBuffer;

/** Adds the user properties that tell a consumer where a message is in its stream. */
final class DeliveryProperties {
    private static final byte[] OFFSET = "offset".getBytes(UTF_8);
    private static final byte[] KEY = "key".getBytes(UTF_8);
    private static final byte[] FIRST_ATTEMPT = attempt(1);

    private final byte[] origin;

    DeliveryProperties(String stream, int partition) {
        origin =
                UserProperties.append(
                        Publish.NO_PROPERTIES,
                        "stream",
                        stream,
                        "partition",
                        Integer.toString(partition));
    }

    /**
     * The publisher's properties come first, unchanged [MQTT-3.3.2-18]; an equal {@code key} is not
     * repeated.
     */
    byte[] of(StreamRecord record, int attempt) {
        byte[] published = record.properties();
        byte[] offset = Long.toString(record.offset()).getBytes(UTF_8);
        byte[] key = record.keyBytes();
        byte[] last = attempt == 1 ? FIRST_ATTEMPT : attempt(attempt);
        int keyAt = UserProperties.lastIndexOf(published, KEY);
        boolean addKey =
                keyAt < 0 || !UserProperties.valueAt(published, keyAt).equals(record.key());
        ByteBuffer out =
                ByteBuffer.allocate(
                        published.length
                                + origin.length
                                + UserProperties.size(OFFSET, offset)
                                + (addKey ? UserProperties.size(KEY, key) : 0)
                                + last.length);
        UserProperties.put(out.put(published).put(origin), OFFSET, offset);
        if (addKey) {
            UserProperties.put(out, KEY, key);
        }
        return out.put(last).array();
    }

    private static byte[] attempt(int number) {
        return UserProperties.append(Publish.NO_PROPERTIES, "attempt", Integer.toString(number));
    }
}
