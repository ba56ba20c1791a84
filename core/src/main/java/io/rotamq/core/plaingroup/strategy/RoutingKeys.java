package io.rotamq.core.plaingroup.strategy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.publish.json.JsonPath;
import io.rotamq.core.publish.json.JsonScanner;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Extracts the routing keys of messages by one rule. Immutable, and shared by all shards. */
public final class RoutingKeys {
    private static final int PAYLOAD_FORMAT = 0x01;
    private static final int USER_PROPERTY = 0x26;
    private static final int LENGTH = 2;

    private final RoutingKey rule;

    /** The name of the user property, if the rule uses one. */
    private final byte[] name;

    private final JsonPath path;

    public RoutingKeys(RoutingKey rule) {
        this.rule = rule;
        this.name =
                rule instanceof RoutingKey.UserProperty property
                        ? property.name().getBytes(UTF_8)
                        : new byte[0];
        this.path = new JsonPath(rule instanceof RoutingKey.Json(String field) ? field : "");
    }

    /** The message's key, or its publisher's client identifier if the rule finds none. */
    @SuppressWarnings("ReferenceEquality") // an equal rule only repeats the extraction
    MessageKey of(Message message) {
        MessageKey known = message.key();
        if (known != null && known.rule() == rule) {
            return known;
        }
        MessageKey key = find(message);
        message.key(key);
        return key;
    }

    /** The key as text; a very long key is replaced by a digest. */
    public String keyOf(Message message) {
        return of(message).text();
    }

    /** Whether the rule finds no key in a message, which then goes by its publisher. */
    public boolean isMissingIn(TopicName topic, byte[] properties, byte[] payload) {
        return extract(topic, properties, payload) == null;
    }

    private @Nullable String extract(TopicName topic, byte[] properties, byte[] payload) {
        return switch (rule) {
            case RoutingKey.ClientId() -> null;
            case RoutingKey.Topic() -> topic.toString();
            case RoutingKey.TopicLevel(int level) -> level(topic.toString(), level);
            case RoutingKey.UserProperty(var ignored) -> userProperty(properties);
            case RoutingKey.Json _ -> jsonField(payload);
        };
    }

    private MessageKey find(Message message) {
        Publish publish = message.publish();
        String text = extract(message.topic(), publish.properties(), publish.payload());
        Publisher publisher = message.publisher();
        return text == null
                ? MessageKey.of(rule, publisher.clientId(), publisher.hash())
                : MessageKey.of(rule, text, Rendezvous.hash(text));
    }

    private @Nullable String jsonField(byte[] payload) {
        JsonScanner json = new JsonScanner(path);
        return json.find(payload, 0) && json.end() > json.start() ? sendable(json.text()) : null;
    }

    /**
     * A job's key is sent as a user property. So what an MQTT string must not or should not contain
     * [MQTT-1.5.4-1, MQTT-1.5.4-2] is written as its code point, lest it end a worker's connection.
     */
    private static String sendable(String key) {
        StringBuilder out = null;
        for (int at = 0; at < key.length(); ) {
            int each = key.codePointAt(at);
            if (isForbidden(each)) {
                out = out == null ? new StringBuilder().append(key, 0, at) : out;
                out.append("\\u")
                        .append(HexFormat.of().toHexDigits(each), each > 0xFFFF ? 2 : 4, 8);
            } else if (out != null) {
                out.appendCodePoint(each);
            }
            at += Character.charCount(each);
        }
        return out == null ? key : out.toString();
    }

    private static boolean isForbidden(int codePoint) {
        return Character.isISOControl(codePoint)
                || (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE)
                || (codePoint >= 0xFDD0 && codePoint <= 0xFDEF)
                || (codePoint & 0xFFFE) == 0xFFFE;
    }

    private static @Nullable String level(String topic, int level) {
        int from = 0;
        for (int i = 1; i < level; i++) {
            from = topic.indexOf('/', from) + 1;
            if (from == 0) {
                return null;
            }
        }
        int to = topic.indexOf('/', from);
        return topic.substring(from, to < 0 ? topic.length() : to);
    }

    /**
     * The value of the first user property with that name. The encoding was validated on receipt.
     */
    private @Nullable String userProperty(byte[] properties) {
        int at = 0;
        while (at < properties.length) {
            int id = properties[at++];
            if (id == PAYLOAD_FORMAT) {
                at++;
                continue;
            }
            int fieldEnd = endOfField(properties, at);
            if (id == USER_PROPERTY) {
                int end = endOfField(properties, fieldEnd);
                if (Arrays.equals(properties, at + LENGTH, fieldEnd, name, 0, name.length)) {
                    return new String(
                            properties, fieldEnd + LENGTH, end - fieldEnd - LENGTH, UTF_8);
                }
                fieldEnd = end;
            }
            at = fieldEnd;
        }
        return null;
    }

    /** The index after a string or binary field, which has a two-byte length prefix. */
    private static int endOfField(byte[] properties, int at) {
        return at
                + LENGTH
                + (Byte.toUnsignedInt(properties[at]) << Byte.SIZE
                        | Byte.toUnsignedInt(properties[at + 1]));
    }

    /** Whether the worker's key filters accept the message. */
    public boolean isAcceptedBy(Candidate worker, Message message) {
        return of(message).isAcceptedBy(worker);
    }
}
