package io.rotamq.bridge.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The bridges that a message has crossed: a user property with one mark per hop. A mark stands for
 * a bridge, a direction and a topic, so a reply that copies a request's properties is no repeat.
 */
public record Hops(String marks) {

    private static final byte[] PROPERTY = "rotamq-hops".getBytes(UTF_8);
    private static final int MARK_DIGITS = 12;

    public static Hops of(byte[] properties) {
        int at = UserProperties.lastIndexOf(properties, PROPERTY);
        return new Hops(at < 0 ? "" : UserProperties.valueAt(properties, at));
    }

    /** The properties of a message that may cross the same bridges again. */
    public static byte[] removeFrom(byte[] properties) {
        return UserProperties.without(properties, PROPERTY);
    }

    public static String mark(long bridgeId, boolean outbound, TopicName topic) {
        long direction = Rendezvous.mix(outbound ? bridgeId : ~bridgeId);
        return HexFormat.of()
                .toHexDigits(Rendezvous.mix(direction + topic.hashCode()), MARK_DIGITS);
    }

    public int count() {
        return (marks.length() + 1) / (MARK_DIGITS + 1);
    }

    public boolean contains(String mark) {
        return marks.contains(mark);
    }

    /** The properties that these hops were read from, with one more. */
    public byte[] add(String mark, byte[] properties) {
        byte[] value = (marks.isEmpty() ? mark : marks + "," + mark).getBytes(UTF_8);
        byte[] others = removeFrom(properties);
        byte[] all = Arrays.copyOf(others, others.length + UserProperties.size(PROPERTY, value));
        UserProperties.put(ByteBuffer.wrap(all).position(others.length), PROPERTY, value);
        return all;
    }
}
