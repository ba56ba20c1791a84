package io.rotamq.server.topics;

import io.rotamq.api.MessageViews;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Counts messages by topic level, and keeps each topic's last value. Its size is bounded: a topic
 * that finds no room is counted at the deepest branch that it has, so every count stays exact. Any
 * thread.
 */
final class TopicTree {
    static final int MAX_LEVELS = 10_000;
    static final int MAX_CHILDREN = 500;
    static final int MAX_ROWS = 2_000;
    static final int MAX_TOPIC_LENGTH = 512;
    static final int MAX_VALUE_BYTES = 16 << 10;

    /** Once the values take this much, further ones keep only their preview. */
    static final int VALUE_BUDGET = 2 << 20;

    static final int PREVIEW_BYTES = 120;

    private final Level root = new Level();
    private int levels;
    private long valueBytes;

    private static final class Level {
        Map<String, Level> children = Map.of();
        long messages;
        long unlisted;
        boolean overflowed;
        byte @Nullable [] value;
        int bytes;
        long time;
        boolean retained;
    }

    private record Branch(@Nullable String topic, Level level) {}

    /** Takes a message that was published at this time, in epoch milliseconds. */
    synchronized void count(String topic, byte[] payload, boolean retain, long time) {
        Level level = descend(topic, 1, MAX_LEVELS);
        if (level != null) {
            keep(level, payload, retain, time);
        }
    }

    /** Takes a message that was retained earlier. These leave half of the room to live topics. */
    synchronized void addRetained(String topic, byte[] payload) {
        Level level = descend(topic, 0, MAX_LEVELS / 2);
        if (level != null && level.value == null) {
            keep(level, payload, true, 0);
        }
    }

    /** Null if the topic finds no room. */
    private @Nullable Level descend(String topic, int messages, int room) {
        Level level = root;
        level.messages += messages;
        for (int start = 0; start <= topic.length(); ) {
            int slash = topic.indexOf('/', start);
            int end = slash < 0 ? topic.length() : slash;
            Level child =
                    end > MAX_TOPIC_LENGTH ? null : child(level, topic.substring(start, end), room);
            if (child == null) {
                level.overflowed = true;
                level.unlisted += messages;
                return null;
            }
            level = child;
            level.messages += messages;
            start = end + 1;
        }
        return level;
    }

    @SuppressWarnings("ReferenceEquality")
    private @Nullable Level child(Level parent, String name, int room) {
        Level child = parent.children.get(name);
        // One large branch must not hide the first levels that appear after it.
        if (child == null
                && parent.children.size() < MAX_CHILDREN
                && (levels < room || parent == root)) {
            if (parent.children.isEmpty()) {
                parent.children = new HashMap<>(2);
            }
            child = new Level();
            parent.children.put(name, child);
            levels++;
        }
        return child;
    }

    private void keep(Level level, byte[] payload, boolean retained, long time) {
        valueBytes -= level.value == null ? 0 : level.value.length;
        level.value = cut(payload, valueBytes < VALUE_BUDGET ? MAX_VALUE_BYTES : PREVIEW_BYTES);
        valueBytes += level.value.length;
        level.bytes = payload.length;
        level.retained = retained;
        level.time = time;
    }

    /** Never within a UTF-8 character, which would make a text look binary. */
    private static byte[] cut(byte[] payload, int limit) {
        if (payload.length <= limit) {
            return payload;
        }
        int end = limit;
        while (end > limit - 3 && (payload[end] & 0xc0) == 0x80) {
            end--;
        }
        return Arrays.copyOf(payload, end);
    }

    /**
     * The root, the first levels and the children of the open branches, the upper levels first.
     *
     * @param selected the topic whose value is wanted at full length
     * @return up to one more than {@link #MAX_ROWS}, which shows that there are more
     */
    synchronized List<TopicRow> rows(Set<String> open, @Nullable String selected) {
        List<TopicRow> rows = new ArrayList<>();
        Deque<Branch> pending = new ArrayDeque<>(List.of(new Branch(null, root)));
        while (!pending.isEmpty() && rows.size() <= MAX_ROWS) {
            Branch next = pending.remove();
            String topic = next.topic();
            rows.add(row(topic, next.level(), topic != null && topic.equals(selected)));
            if (topic == null || open.contains(topic)) {
                String prefix = topic == null ? "" : topic + "/";
                next.level()
                        .children
                        .forEach((name, child) -> pending.add(new Branch(prefix + name, child)));
            }
        }
        return rows;
    }

    private static TopicRow row(@Nullable String topic, Level level, boolean whole) {
        TopicRow.Value last = null;
        if (level.value != null) {
            byte[] value = whole ? level.value : cut(level.value, PREVIEW_BYTES);
            String text = MessageViews.text(value, value.length);
            last =
                    new TopicRow.Value(
                            level.time == 0 ? null : level.time,
                            level.bytes,
                            level.retained,
                            text,
                            text == null && whole
                                    ? Base64.getEncoder().encodeToString(value)
                                    : null,
                            value.length == level.bytes);
        }
        return new TopicRow(
                topic,
                level.messages,
                level.overflowed || !level.children.isEmpty(),
                level.overflowed ? level.unlisted : null,
                last);
    }
}
