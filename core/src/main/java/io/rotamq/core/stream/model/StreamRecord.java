package io.rotamq.core.stream.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.plaingroup.strategy.RoutingKeys;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A message in a partition: a view of its stored bytes that decodes fields on demand.
 *
 * <p>Layout: version, flags, time (8), byte position (8), expiry (4) and target (8) if flagged;
 * topic, key and publisher behind 2 bytes of length; properties behind 4; the payload. Time and
 * position never decrease within a partition, so both can be searched without an index.
 */
public final class StreamRecord {
    private static final byte VERSION = 1;
    private static final int QOS = 3;
    private static final int RETAIN = 4;
    private static final int EXPIRES = 8;
    private static final int TARGETED = 16;
    private static final int EXEMPT = 32;

    /**
     * The publisher's name could be the broker's, and {@link #EXEMPT} tells whether it is. It
     * cannot be reserved, since releases have accepted it as a client identifier.
     */
    private static final int AMBIGUOUS_NAME = 64;

    private static final int REDRIVEN = 128;

    private static final int TIME_AT = 2;
    private static final int POSITION_AT = 10;
    private static final int HEADER = 18;

    private final long offset;
    private final byte[] bytes;
    private @Nullable TopicName topic;

    public StreamRecord(long offset, byte[] bytes) {
        this.offset = offset;
        this.bytes = bytes;
    }

    /** Whether this version of the broker can read the bytes. */
    public static boolean isReadable(byte[] bytes) {
        return bytes.length > HEADER && bytes[0] == VERSION;
    }

    /**
     * Encodes a message, which must be {@linkplain #stamp stamped} before it is stored.
     *
     * @param target the only group that gets it; if negated, the only one that does not; 0 for all
     */
    public static byte[] encode(Publish publish, String publisher, String key, long target) {
        byte[] keyBytes = key.getBytes(UTF_8);
        byte[] publisherBytes = publisher.getBytes(UTF_8);
        TopicName topic = publish.topic();
        int flags =
                publish.qos()
                        | (publish.retain() ? RETAIN : 0)
                        | (publish.messageExpiry() >= 0 ? EXPIRES : 0)
                        | (target != 0 ? TARGETED : 0)
                        | (publisher.startsWith("$") ? AMBIGUOUS_NAME : 0);
        int texts = 3 * Short.BYTES + topic.length() + keyBytes.length + publisherBytes.length;
        byte[] encoded =
                new byte
                        [topicAt(flags)
                                + texts
                                + Integer.BYTES
                                + publish.properties().length
                                + publish.payload().length];
        ByteBuffer out = ByteBuffer.wrap(encoded).put(VERSION).put((byte) flags).position(HEADER);
        if (publish.messageExpiry() >= 0) {
            out.putInt((int) publish.messageExpiry());
        }
        if (target != 0) {
            out.putLong(target);
        }
        out.putShort((short) topic.length());
        topic.copyTo(encoded, out.position());
        out.position(out.position() + topic.length());
        out.putShort((short) keyBytes.length).put(keyBytes);
        out.putShort((short) publisherBytes.length).put(publisherBytes);
        out.putInt(publish.properties().length).put(publish.properties()).put(publish.payload());
        return encoded;
    }

    /** Has a stream's gate pass an encoded record unchecked. */
    public static void exempt(byte[] encoded) {
        encoded[1] |= EXEMPT;
    }

    /** Says of an encoded record that it continues a job which was a dead letter. */
    public static void markRedriven(byte[] encoded) {
        encoded[1] |= (byte) REDRIVEN;
    }

    public boolean isRedriven() {
        return (bytes[1] & REDRIVEN) != 0;
    }

    public static void stamp(byte[] encoded, long time, long position) {
        ByteBuffer.wrap(encoded).putLong(TIME_AT, time).putLong(POSITION_AT, position);
    }

    public long offset() {
        return offset;
    }

    /** The stored bytes, which must not be changed. */
    public byte[] encoded() {
        return bytes;
    }

    public int size() {
        return bytes.length;
    }

    /** When it was stored, in milliseconds since 1970. */
    public long time() {
        return ByteBuffer.wrap(bytes).getLong(TIME_AT);
    }

    /** The bytes of all earlier records of the partition. */
    public long position() {
        return ByteBuffer.wrap(bytes).getLong(POSITION_AT);
    }

    /** The QoS that it was published with. */
    public int qos() {
        return bytes[1] & QOS;
    }

    public boolean retain() {
        return (bytes[1] & RETAIN) != 0;
    }

    /** Seconds left of its Message Expiry Interval: 0 if it has expired, -1 if it has none. */
    public long remainingExpiry(long wallMillis) {
        if ((bytes[1] & EXPIRES) == 0) {
            return -1;
        }
        long interval = Integer.toUnsignedLong(ByteBuffer.wrap(bytes).getInt(HEADER));
        return Math.clamp(interval - (wallMillis - time()) / 1_000, 0, interval);
    }

    /**
     * False for another group's redriven or imported message, and for the original of an imported
     * one.
     */
    public boolean isFor(long groupId) {
        long target = target();
        return target == 0 || (target > 0 ? target == groupId : target != -groupId);
    }

    /** As it was given to {@link #encode}. */
    public long target() {
        return (bytes[1] & TARGETED) == 0
                ? 0
                : ByteBuffer.wrap(bytes).getLong(topicField() - Long.BYTES);
    }

    /** Whether it has been made {@link #exempt}. */
    public boolean isExempt() {
        return (bytes[1] & EXEMPT) != 0;
    }

    /**
     * Whether its publisher's name begins with {@code $} although it is not {@link #exempt}. False
     * for the records of releases that marked neither, whose names have to be believed.
     */
    public boolean hasBorrowedName() {
        return (bytes[1] & (AMBIGUOUS_NAME | EXEMPT)) == AMBIGUOUS_NAME;
    }

    public TopicName topic() {
        if (topic == null) {
            topic = Objects.requireNonNull(TopicName.parse(field(topicField())));
        }
        return topic;
    }

    /** The key in UTF-8. */
    public byte[] keyBytes() {
        return field(keyField());
    }

    public String key() {
        return text(keyField());
    }

    /** The publisher's client identifier. */
    public String publisher() {
        return text(fieldEnd(keyField()));
    }

    /** Encoded as in {@link Publish#properties()}. */
    public byte[] properties() {
        int from = propertiesStart();
        int to = payloadStart();
        return from == to ? Publish.NO_PROPERTIES : Arrays.copyOfRange(bytes, from, to);
    }

    public byte[] payload() {
        return Arrays.copyOfRange(bytes, payloadStart(), bytes.length);
    }

    /** The key that a stream with another rule would have given it. */
    public String keyBy(RoutingKeys rule) {
        return keyBy(rule, topic(), publisher());
    }

    /** The same for the original of a dead letter, which had this topic and publisher. */
    public String keyBy(RoutingKeys rule, TopicName originalTopic, String publisher) {
        Publish publish =
                new Publish(originalTopic, payload(), 1, false, false, 0, -1, properties());
        return rule.keyOf(new Message(publish, new Publisher(publisher), 0, 0));
    }

    /** Where in {@link #encoded} the topic has its two bytes of length. */
    public int topicField() {
        return topicAt(bytes[1]);
    }

    /** The same for the key. */
    public int keyField() {
        return fieldEnd(topicField());
    }

    public int propertiesStart() {
        return propertiesAt() + Integer.BYTES;
    }

    private static int topicAt(int flags) {
        return HEADER
                + ((flags & EXPIRES) == 0 ? 0 : Integer.BYTES)
                + ((flags & TARGETED) == 0 ? 0 : Long.BYTES);
    }

    private int propertiesAt() {
        return fieldEnd(fieldEnd(keyField()));
    }

    public int payloadStart() {
        int at = propertiesAt();
        return at + Integer.BYTES + (u16(at) << Short.SIZE | u16(at + Short.BYTES));
    }

    private String text(int at) {
        return new String(bytes, at + Short.BYTES, u16(at), UTF_8);
    }

    /** The index after a field that begins with two bytes of length. */
    public int fieldEnd(int at) {
        return at + Short.BYTES + u16(at);
    }

    private int u16(int at) {
        return (bytes[at] & 0xFF) << Byte.SIZE | (bytes[at + 1] & 0xFF);
    }

    private byte[] field(int at) {
        return Arrays.copyOfRange(bytes, at + Short.BYTES, fieldEnd(at));
    }
}
