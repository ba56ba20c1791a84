package io.rotamq.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Shows a message with its properties and its payload, as text if that is UTF-8. */
public final class MessageViews {
    private MessageViews() {}

    /** A new map, which the caller may add to. */
    public static Map<String, Object> of(Publish publish) {
        byte[] payload = publish.payload();
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("topic", publish.topic().toString());
        view.put("qos", publish.qos());
        view.put("bytes", payload.length);
        putContent(view, publish.properties(), payload);
        return view;
    }

    /** Adds the properties, and the payload as text or else in Base64. */
    public static void putContent(Map<String, Object> view, byte[] properties, byte[] payload) {
        view.putAll(PropertyViews.of(properties));
        view.put("user-properties", UserProperties.decode(properties));
        String text = text(payload, payload.length);
        if (text == null) {
            view.put("payload-base64", Base64.getEncoder().encodeToString(payload));
        } else {
            view.put("payload", text);
        }
    }

    /** Never within a UTF-8 character, which would make a text look binary. */
    public static byte[] cut(byte[] payload, int limit) {
        if (payload.length <= limit) {
            return payload;
        }
        int end = limit;
        while (end > Math.max(0, limit - 3) && (payload[end] & 0xc0) == 0x80) {
            end--;
        }
        return Arrays.copyOf(payload, end);
    }

    /** The first characters; null if they are not UTF-8. */
    public static @Nullable String text(byte[] payload, int length) {
        CharBuffer text = CharBuffer.allocate(length);
        return UTF_8.newDecoder().decode(ByteBuffer.wrap(payload), text, true).isError()
                ? null
                : text.flip().toString();
    }
}
