package io.rotamq.cluster.wire;

import io.rotamq.mqtt.topic.TopicName;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A direct-mapped cache of decoded strings and topics. Group names, client identifiers and topics
 * recur on a stream, and the cache avoids allocating them for every frame. Owned by one thread.
 */
public final class StringCache {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;
    private static final int SLOT_BITS = 9;

    /** Longer strings are not cached, which bounds the cache's memory. */
    private static final int MAXIMUM_LENGTH = 128;

    private final @Nullable Entry<String>[] texts = slots();
    private final @Nullable Entry<TopicName>[] topics = slots();

    private record Entry<T>(byte[] utf8, T value) {
        boolean matches(byte[] bytes, int from, int to) {
            return Arrays.equals(utf8, 0, utf8.length, bytes, from, to);
        }
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static <T> @Nullable Entry<T>[] slots() {
        return new Entry[1 << SLOT_BITS];
    }

    /** Decodes UTF-8. */
    String text(byte[] bytes, int from, int length) {
        if (length > MAXIMUM_LENGTH) {
            return new String(bytes, from, length, StandardCharsets.UTF_8);
        }
        int slot = slot(bytes, from, length);
        Entry<String> cached = texts[slot];
        if (cached != null && cached.matches(bytes, from, from + length)) {
            return cached.value;
        }
        String text = new String(bytes, from, length, StandardCharsets.UTF_8);
        texts[slot] = new Entry<>(Arrays.copyOfRange(bytes, from, from + length), text);
        return text;
    }

    /** Decodes a topic name; null if it is invalid. */
    @Nullable TopicName topic(byte[] bytes, int from, int length) {
        if (length > MAXIMUM_LENGTH) {
            return TopicName.parse(Arrays.copyOfRange(bytes, from, from + length));
        }
        int slot = slot(bytes, from, length);
        Entry<TopicName> cached = topics[slot];
        if (cached != null && cached.matches(bytes, from, from + length)) {
            return cached.value;
        }
        byte[] utf8 = Arrays.copyOfRange(bytes, from, from + length);
        TopicName topic = TopicName.parse(utf8);
        if (topic != null) {
            // The topic shares this array and never modifies it.
            topics[slot] = new Entry<>(utf8, topic);
        }
        return topic;
    }

    private static int slot(byte[] bytes, int from, int length) {
        long state = length;
        int at = from;
        int end = from + length;
        for (; at + Long.BYTES <= end; at += Long.BYTES) {
            state = Long.rotateLeft((state ^ (long) LONG.get(bytes, at)) * MULTIPLIER, 29);
        }
        for (; at < end; at++) {
            state = (state ^ bytes[at]) * MULTIPLIER;
        }
        return (int) (state * MULTIPLIER >>> Long.SIZE - SLOT_BITS);
    }
}
