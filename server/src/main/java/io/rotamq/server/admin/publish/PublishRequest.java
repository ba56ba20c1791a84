package io.rotamq.server.admin.publish;

import static io.rotamq.server.admin.publish.JsonObject.bad;

import io.rotamq.api.ApiException;
import io.rotamq.formats.text.Tokens;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.codec.ForwardedProperties;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.mqtt.topic.Utf8;
import io.rotamq.server.admin.publish.HttpPublisher.Limits;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Parses and validates the JSON body of a publish. An error names the key and its allowed values.
 * Not thread-safe.
 */
final class PublishRequest {
    private static final List<String> KEYS =
            List.of("topic", "payload", "payload-base64", "qos", "retain", "properties");
    private static final List<String> PROPERTIES =
            List.of(
                    "message-expiry",
                    "payload-format",
                    "content-type",
                    "response-topic",
                    "correlation-data-base64",
                    "user-properties");
    private static final long MAX_EXPIRY = 0xFFFF_FFFFL;
    private static final String ANY_TEXT = "text of up to 65535 bytes without U+0000";
    private static final String ANY_TOPIC =
            "text of 1 to 65535 bytes without +, # and U+0000, as MQTT has it";

    /** The most bytes that a PUBLISH needs besides its topic, payload and properties. */
    private static final int HEADER_BYTES = 24;

    /** The base64 command wraps its output. A space inside may be a mangled plus sign. */
    private static final Pattern LINE_WRAPS = Pattern.compile("[\\r\\n]");

    private final JsonObject body;
    private final Limits limits;

    private PublishRequest(JsonObject body, Limits limits) {
        this.body = body;
        this.limits = limits;
    }

    /** The message exceeds the packet size limit; the text is for the caller. Stackless. */
    static final class TooLarge extends Exception {
        private static final long serialVersionUID = 1L;

        TooLarge(long bytes, long largest) {
            super(
                    "the message takes "
                            + bytes
                            + " bytes as a packet; allowed: "
                            + largest
                            + " (limits.max-packet-size)",
                    null,
                    false,
                    false);
        }
    }

    static Publish read(JsonNode body, Limits bounds) throws ApiException, TooLarge {
        return new PublishRequest(new JsonObject(body, "", KEYS), bounds).publish();
    }

    private Publish publish() throws ApiException, TooLarge {
        TopicName topic = topic();
        byte[] payload = payload();
        int qos = (int) body.number("qos", Math.min(1, limits.maximumQos()), limits.maximumQos());
        boolean retain = retain();
        JsonObject stated = body.object("properties", PROPERTIES);
        long expiry = stated.number("message-expiry", -1, MAX_EXPIRY);
        byte[] properties = properties(stated, payload);
        long size = (long) HEADER_BYTES + topic.length() + payload.length + properties.length;
        if (size > limits.maxPacketSize()) {
            throw new TooLarge(size, limits.maxPacketSize());
        }
        return new Publish(
                topic, payload, qos, retain, false, qos == 0 ? 0 : 1, expiry, properties);
    }

    private TopicName topic() throws ApiException {
        JsonNode value = body.path("topic");
        if (value.isMissingNode()) {
            throw ApiException.badRequest("topic: is missing; allowed: " + ANY_TOPIC);
        }
        return topic("topic", value);
    }

    private static TopicName topic(String key, JsonNode value) throws ApiException {
        try {
            if (value.isString()) {
                return TopicName.of(value.asString());
            }
        } catch (IllegalArgumentException e) {
            throw bad(key, value, ANY_TOPIC);
        }
        throw bad(key, value, ANY_TOPIC);
    }

    private byte[] payload() throws ApiException {
        JsonNode text = body.path("payload");
        JsonNode encoded = body.path("payload-base64");
        if (!encoded.isMissingNode()) {
            if (!text.isMissingNode()) {
                throw ApiException.badRequest(
                        "payload-base64: there is a payload too; allowed: one of them");
            }
            return base64("payload-base64", encoded);
        }
        if (text.isMissingNode()) {
            return new byte[0];
        }
        if (!text.isString() || !isEncodable(text.asString())) {
            throw bad(
                    "payload",
                    text,
                    "text; for other bytes there is payload-base64; JSON goes inside a string");
        }
        return text.asString().getBytes(StandardCharsets.UTF_8);
    }

    /** Half of a surrogate pair would become a question mark. */
    private static boolean isEncodable(String text) {
        return StandardCharsets.UTF_8.newEncoder().canEncode(text);
    }

    private static byte[] base64(String key, JsonNode value) throws ApiException {
        try {
            if (value.isString()) {
                return Base64.getDecoder()
                        .decode(LINE_WRAPS.matcher(Tokens.strip(value.asString())).replaceAll(""));
            }
        } catch (IllegalArgumentException e) {
            throw bad(key, value, "bytes in base64 (RFC 4648, section 4)");
        }
        throw bad(key, value, "bytes in base64 (RFC 4648, section 4)");
    }

    private boolean retain() throws ApiException {
        boolean retain = body.flag("retain");
        if (retain && !limits.retain()) {
            throw bad("retain", body.path("retain"), "false (retained messages are not available)");
        }
        return retain;
    }

    private static byte[] properties(JsonObject stated, byte[] payload) throws ApiException {
        ForwardedProperties all = new ForwardedProperties();
        JsonNode format = stated.path("payload-format");
        if (!format.isMissingNode()) {
            all.payloadIsText(isText(format, payload));
        }
        String type = text(stated, "content-type");
        if (type != null) {
            all.contentType(type);
        }
        JsonNode response = stated.path("response-topic");
        if (!response.isMissingNode()) {
            all.responseTopic(topic("properties.response-topic", response));
        }
        JsonNode correlation = stated.path("correlation-data-base64");
        if (!correlation.isMissingNode()) {
            byte[] data = base64("properties.correlation-data-base64", correlation);
            if (data.length > Utf8.MAX_BYTES) {
                String allowed = "up to " + Utf8.MAX_BYTES + " bytes";
                throw bad("properties.correlation-data-base64", correlation, allowed);
            }
            all.correlationData(data);
        }
        userProperties(stated.path("user-properties"), all);
        return all.encoded();
    }

    private static boolean isText(JsonNode format, byte[] payload) throws ApiException {
        String key = "properties.payload-format";
        String name = Tokens.fold(format.asString(""));
        if (!List.of("text", "bytes").contains(name)) {
            throw bad(key, format, "\"text\" (UTF-8) or \"bytes\"");
        }
        boolean text = name.equals("text");
        if (text && !Utf8.isWellFormed(payload, 0, payload.length)) {
            throw bad(key, format, "\"bytes\": the payload is no UTF-8 text without U+0000");
        }
        return text;
    }

    private static @Nullable String text(JsonObject object, String key) throws ApiException {
        JsonNode value = object.path(key);
        return value.isMissingNode() ? null : text("properties." + key, value);
    }

    private static String text(String key, JsonNode value) throws ApiException {
        if (!value.isString() || !isMqttText(value.asString())) {
            throw bad(key, value, ANY_TEXT);
        }
        return value.asString();
    }

    private static boolean isMqttText(String text) {
        return text.isEmpty() || Utf8.encode(text).length > 0;
    }

    /** {@code [["name", "value"], …]}: ordered, and names may repeat. An object is accepted too. */
    private static void userProperties(JsonNode pairs, ForwardedProperties into)
            throws ApiException {
        String key = "properties.user-properties";
        String allowed = "a list of pairs: [[\"name\", \"value\"]], or an object";
        if (pairs.size() > UserProperties.MAX) {
            throw new ApiException(
                    413, key + ": there are " + pairs.size() + "; allowed: " + UserProperties.MAX);
        }
        if (pairs.isMissingNode() || pairs.isObject()) {
            for (Map.Entry<String, JsonNode> pair : pairs.properties()) {
                into.user(text(key, StringNode.valueOf(pair.getKey())), text(key, pair.getValue()));
            }
            return;
        }
        if (!pairs.isArray()) {
            throw bad(key, pairs, allowed);
        }
        for (JsonNode pair : pairs.values()) {
            if (!pair.isArray() || pair.size() != 2) {
                throw bad(key, pair, allowed);
            }
            into.user(text(key, pair.path(0)), text(key, pair.path(1)));
        }
    }
}
