package io.rotamq.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Reads and writes user properties in the encoding of {@code Publish.properties()}. */
public final class UserProperties {
    /**
     * The most that a client may send in one packet. Whoever reads them builds objects of many
     * times their size, and some clients need time with the square of their number.
     */
    public static final int MAX = 1_000;

    private static final byte PAYLOAD_FORMAT = 0x01;
    private static final byte CORRELATION_DATA = 0x09;
    private static final byte USER_PROPERTY = 0x26;
    private static final byte[] BYTE_ORDER_MARK = "\uFEFF".getBytes(UTF_8);
    private static final byte[] NONCHARACTER = "\uFDD0".getBytes(UTF_8);

    private UserProperties() {}

    /** Encodes names and values, given in turn, behind other properties. */
    public static byte[] append(byte[] properties, String... namesAndValues) {
        List<byte[]> texts =
                Arrays.stream(namesAndValues).map(text -> text.getBytes(UTF_8)).toList();
        ByteBuffer out =
                ByteBuffer.allocate(
                                properties.length
                                        + texts.size() / 2
                                        + texts.stream()
                                                .mapToInt(text -> Short.BYTES + text.length)
                                                .sum())
                        .put(properties);
        for (int i = 0; i < texts.size(); i += 2) {
            put(out, texts.get(i), texts.get(i + 1));
        }
        return out.array();
    }

    public static int size(byte[] name, byte[] value) {
        return 1 + 2 * Short.BYTES + name.length + value.length;
    }

    public static void put(ByteBuffer out, byte[] name, byte[] value) {
        out.put(USER_PROPERTY)
                .putShort((short) name.length)
                .put(name)
                .putShort((short) value.length)
                .put(value);
    }

    /** A view that decodes each when it is read, so that it takes no more memory than they do. */
    public static List<UserProperty> decode(byte[] properties) {
        int[] starts = starts(properties).toArray();
        return new AbstractList<>() {
            @Override
            public UserProperty get(int index) {
                int at = starts[index];
                return new UserProperty(text(properties, at + 1), valueAt(properties, at));
            }

            @Override
            public int size() {
                return starts.length;
            }
        };
    }

    private static IntStream starts(byte[] properties) {
        return IntStream.iterate(0, at -> at < properties.length, at -> next(properties, at))
                .filter(at -> properties[at] == USER_PROPERTY);
    }

    /** Where the last user property of this name begins; -1 if there is none. */
    public static int lastIndexOf(byte[] properties, byte[] name) {
        int found = -1;
        for (int at = 0; at < properties.length; at = next(properties, at)) {
            if (hasName(properties, at, name)) {
                found = at;
            }
        }
        return found;
    }

    /**
     * Where the first user property of this name has the length of its value, among properties that
     * are part of an array; -1 if there is none.
     */
    public static int valueIndex(byte[] array, int from, int to, byte[] name) {
        for (int at = from; at < to; at = next(array, at)) {
            if (hasName(array, at, name)) {
                return skip(array, at + 1);
            }
        }
        return -1;
    }

    /**
     * The properties without the user properties of this name; the same array if there are none.
     */
    public static byte[] without(byte[] properties, byte[] name) {
        return lastIndexOf(properties, name) < 0 ? properties : without(properties, 0, name);
    }

    /** A copy without the user properties that have one of these names, from an index on. */
    public static byte[] without(byte[] properties, int from, byte[]... names) {
        ByteBuffer out = ByteBuffer.allocate(properties.length).put(properties, 0, from);
        for (int at = from; at < properties.length; at = next(properties, at)) {
            boolean kept = true;
            for (byte[] name : names) {
                kept &= !hasName(properties, at, name);
            }
            if (kept) {
                out.put(properties, at, next(properties, at) - at);
            }
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    /**
     * The properties with U+FDD0, which is as long, for each U+FEFF in their strings; the same
     * array if there is none.
     */
    public static byte[] withoutByteOrderMarks(byte[] properties) {
        byte[] result = properties;
        for (int at = 0; at < properties.length; at = next(properties, at)) {
            if (properties[at] != PAYLOAD_FORMAT && properties[at] != CORRELATION_DATA) {
                result = replaceMarks(properties, at + 1, result);
            }
            if (properties[at] == USER_PROPERTY) {
                result = replaceMarks(properties, skip(properties, at + 1), result);
            }
        }
        return result;
    }

    /** Copies the properties before the first change, since other receivers share them. */
    @SuppressWarnings("ReferenceEquality")
    private static byte[] replaceMarks(byte[] properties, int string, byte[] soFar) {
        byte[] result = soFar;
        int size = BYTE_ORDER_MARK.length;
        int last = skip(properties, string) - size;
        for (int at = string + Short.BYTES; at <= last; at++) {
            if (properties[at] == BYTE_ORDER_MARK[0]
                    && Arrays.equals(properties, at, at + size, BYTE_ORDER_MARK, 0, size)) {
                result = result == properties ? properties.clone() : result;
                System.arraycopy(NONCHARACTER, 0, result, at, size);
            }
        }
        return result;
    }

    private static boolean hasName(byte[] properties, int at, byte[] name) {
        return properties[at] == USER_PROPERTY
                && Arrays.equals(
                        properties,
                        at + 1 + Short.BYTES,
                        skip(properties, at + 1),
                        name,
                        0,
                        name.length);
    }

    /** The value of the user property that begins at an index. */
    public static String valueAt(byte[] properties, int at) {
        return text(properties, skip(properties, at + 1));
    }

    private static int next(byte[] properties, int at) {
        return switch (properties[at]) {
            case PAYLOAD_FORMAT -> at + 2;
            case USER_PROPERTY -> skip(properties, skip(properties, at + 1));
            default -> skip(properties, at + 1);
        };
    }

    private static String text(byte[] properties, int at) {
        return new String(properties, at + Short.BYTES, length(properties, at), UTF_8);
    }

    private static int skip(byte[] properties, int at) {
        return at + Short.BYTES + length(properties, at);
    }

    private static int length(byte[] properties, int at) {
        return (properties[at] & 0xFF) << Byte.SIZE | (properties[at + 1] & 0xFF);
    }
}
