package io.rotamq.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/** Shows a message's MQTT 5 properties under the names that a publish request gives them. */
public final class PropertyViews {
    private static final byte PAYLOAD_FORMAT = 0x01;
    private static final byte CONTENT_TYPE = 0x03;
    private static final byte RESPONSE_TOPIC = 0x08;
    private static final byte CORRELATION_DATA = 0x09;

    private PropertyViews() {}

    /** The properties that are present in {@code Publish.properties()}, except user properties. */
    public static Map<String, String> of(byte[] properties) {
        Map<String, String> view = new LinkedHashMap<>();
        ByteBuffer in = ByteBuffer.wrap(properties);
        while (in.hasRemaining()) {
            switch (in.get()) {
                case PAYLOAD_FORMAT -> view.put("payload-format", in.get() == 1 ? "text" : "bytes");
                case CONTENT_TYPE -> view.put("content-type", new String(bytes(in), UTF_8));
                case RESPONSE_TOPIC -> view.put("response-topic", new String(bytes(in), UTF_8));
                case CORRELATION_DATA ->
                        view.put(
                                "correlation-data-base64",
                                Base64.getEncoder().encodeToString(bytes(in)));
                default -> { // a user property's name and value
                    bytes(in);
                    bytes(in);
                }
            }
        }
        return view;
    }

    private static byte[] bytes(ByteBuffer in) {
        byte[] bytes = new byte[in.getChar()];
        in.get(bytes);
        return bytes;
    }
}
