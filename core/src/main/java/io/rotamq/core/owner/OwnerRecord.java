package io.rotamq.core.owner;

import io.rotamq.core.registry.Facts;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Which node owns the session of a client. The revision of the record is the epoch of the
 * ownership: whoever holds an older one has lost the session.
 *
 * @param incarnation of the node's process that wrote it
 * @param expiry Session Expiry Interval in seconds
 * @param from where the session was when it was acquired; it may not have left, if the node that
 *     acquired it did not hear that it had; null for nowhere
 * @param will to be published if the node is lost; null once somebody has claimed to do that
 */
public record OwnerRecord(
        String node, long incarnation, long expiry, @Nullable Will will, @Nullable String from) {
    /** The same, acquired while another record was there. */
    OwnerRecord after(@Nullable OwnerRecord before) {
        if (before == null) {
            return this;
        }
        String origin = before.node.equals(node) ? before.from : before.node;
        return new OwnerRecord(node, incarnation, expiry, will, origin);
    }

    static OwnerRecord parse(String text) {
        Facts facts = Facts.parse(text);
        return new OwnerRecord(
                facts.text("node", ""),
                facts.number("incarnation", 0),
                facts.number("expiry", 0),
                will(facts),
                facts.text("from"));
    }

    private static @Nullable Will will(Facts facts) {
        String topic = facts.text("will");
        TopicName name =
                topic == null ? null : TopicName.parse(topic.getBytes(StandardCharsets.UTF_8));
        if (name == null) {
            return null;
        }
        return new Will(
                name,
                bytes(facts, "will-payload"),
                (int) facts.number("will-qos", 0),
                facts.number("will-retain", 0) != 0,
                facts.number("will-delay", 0),
                facts.number("will-expiry", -1),
                bytes(facts, "will-properties"));
    }

    private static byte[] bytes(Facts facts, String name) {
        try {
            return Base64.getUrlDecoder().decode(facts.text(name, ""));
        } catch (IllegalArgumentException e) {
            // Damaged: one record must not stop the node.
            return new byte[0];
        }
    }

    @Override
    public String toString() {
        Facts facts =
                new Facts()
                        .with("node", node)
                        .with("incarnation", incarnation)
                        .with("expiry", expiry);
        if (from != null) {
            facts.with("from", from);
        }
        Will last = will;
        if (last != null) {
            Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
            facts.with("will", last.topic().toString())
                    .with("will-payload", base64.encodeToString(last.payload()))
                    .with("will-qos", last.qos())
                    .with("will-retain", last.retain() ? 1 : 0)
                    .with("will-delay", last.delay())
                    .with("will-expiry", last.messageExpiry())
                    .with("will-properties", base64.encodeToString(last.properties()));
        }
        return facts.toString();
    }
}
