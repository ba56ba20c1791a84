package io.rotamq.worker.event;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a RotaMQ stream has stored a message.
 *
 * @param streamId changes each time that a broker opens the partition
 * @param key the stream's key of the message
 */
public record StreamPosition(String streamId, int partition, long offset, String key) {
    private static final Pattern JOB_ID = Pattern.compile("(\\d+)-(\\d{1,9})-(\\d{1,18})");

    /** Such ids of one stream leave the same remainder when divided by {@link #MODULUS}. */
    private static final Pattern SHARING_ID = Pattern.compile("\\d{16}");

    private static final long MODULUS = 999_983;

    /**
     * Reads the last occurrence of each user property, because a publisher may use the same names.
     *
     * @throws IllegalArgumentException if the message does not come from a durable group
     */
    public static StreamPosition of(Message message) {
        return new StreamPosition(
                required(message, "stream-id"),
                (int) number(message, "partition", Integer.MAX_VALUE),
                number(message, "offset", Event.MAX_SEQUENCE),
                required(message, "key"));
    }

    /** The position that a job's id names, {@code STREAMID-PARTITION-OFFSET}, if it is one. */
    public static Optional<StreamPosition> ofJobId(String id, String key) {
        Matcher parts = JOB_ID.matcher(id);
        return parts.matches()
                ? Optional.of(
                        new StreamPosition(
                                parts.group(1),
                                Integer.parseInt(parts.group(2)),
                                Long.parseLong(parts.group(3)),
                                key))
                : Optional.empty();
    }

    /**
     * The record at this position. Its device is the key, or a digest of a key that is no valid
     * device name. Its generation stands for the stream and partition; its sequence is the offset.
     */
    public Event event(Message message) {
        long generation = ByteBuffer.wrap(digest(streamId + "/" + partition)).getLong() >>> 1;
        return Event.of(device(key), generation, offset, message);
    }

    /**
     * What all ids of a stream have in common, as a negative number. Empty for an id of another
     * form, as older stores have them.
     */
    public static OptionalLong sharedId(String streamId) {
        return SHARING_ID.matcher(streamId).matches()
                ? OptionalLong.of(-1 - Long.parseLong(streamId) % MODULUS)
                : OptionalLong.empty();
    }

    /** The device of {@link #event}. */
    public static String device(String key) {
        return DeviceKey.isValid(key) ? key : "sha256:" + HexFormat.of().formatHex(digest(key));
    }

    private static byte[] digest(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    private static String required(Message message, String name) {
        return message.lastUserProperty(name)
                .orElseThrow(() ->
                        invalid(name, "is missing: only a durable group gives stream positions"));
    }

    private static long number(Message message, String name, long max) {
        String value = required(message, name);
        long number;
        try {
            number = Long.parseLong(value);
        } catch (NumberFormatException _) {
            number = -1;
        }
        if (number < 0 || number > max) {
            throw invalid(name, "is not 0 to " + max + ": " + Printable.of(value));
        }
        return number;
    }

    private static IllegalArgumentException invalid(String name, String problem) {
        return new IllegalArgumentException("the user property '" + name + "' " + problem);
    }
}
