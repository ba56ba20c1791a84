package io.rotamq.server.admin.topics;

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
import java.util.function.Function;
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
    private final Function<String, byte @Nullable []> retained;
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

    /**
     * @param retained the payload that the broker retains on a topic now. It is asked for each row,
     *     since deletions and expiry are no publishes.
     */
    TopicTree(Function<String, byte @Nullable []> retained) {
        this.retained = retained;
    }

    /** Takes a message that was published at this time, in epoch milliseconds. */
    synchronized void count(String topic, byte[] payload, boolean retain, long time) {
        Level level = descend(topic, 1, MAX_LEVELS);
        if (level != null) {
            keep(level, payload, retain, time);
        }
    }

    /** Lists a topic with a retained message. These leave half of the room to live topics. */
    synchronized void addRetained(String topic) {
        var _ = descend(topic, 0, MAX_LEVELS / 2);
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

    private void keep(Level level, byte[] payload, boolean retain, long time) {
        valueBytes -= level.value == null ? 0 : level.value.length;
        level.value =
                MessageViews.cut(
                        payload, valueBytes < VALUE_BUDGET ? MAX_VALUE_BYTES : PREVIEW_BYTES);
        valueBytes += level.value.length;
        level.bytes = payload.length;
        level.retained = retain;
        level.time = time;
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
                removeUnused(prefix, next.level());
                next.level()
                        .children
                        .forEach((name, child) -> pending.add(new Branch(prefix + name, child)));
            }
        }
        return rows;
    }

    /** Removes the children that were listed only for retained messages which have gone. */
    private void removeUnused(String prefix, Level parent) {
        for (String name : List.copyOf(parent.children.keySet())) {
            Level child = parent.children.get(name);
            if (child != null && isUnused(prefix + name, child)) {
                levels -= size(child);
                parent.children.remove(name);
            }
        }
    }

    private boolean isUnused(String topic, Level level) {
        return level.messages == 0
                && !level.overflowed
                && retained.apply(topic) == null
                && level.children.entrySet().stream()
                        .allMatch(each -> isUnused(topic + "/" + each.getKey(), each.getValue()));
    }

    private static int size(Level level) {
        return 1 + level.children.values().stream().mapToInt(TopicTree::size).sum();
    }

    private TopicRow.@Nullable Value last(String topic, Level level, boolean whole) {
        byte[] seen = level.value;
        byte[] held = seen == null || level.retained ? retained.apply(topic) : null;
        if (held == null) {
            return seen == null ? null : value(level.time, seen, level.bytes, false, whole);
        }
        boolean same =
                seen != null
                        && held.length == level.bytes
                        && Arrays.equals(seen, 0, seen.length, held, 0, seen.length);
        return value(same ? Long.valueOf(level.time) : null, held, held.length, true, whole);
    }

    private static TopicRow.Value value(
            @Nullable Long time, byte[] payload, int bytes, boolean isRetained, boolean whole) {
        byte[] value = MessageViews.cut(payload, whole ? MAX_VALUE_BYTES : PREVIEW_BYTES);
        String text = MessageViews.text(value, value.length);
        return new TopicRow.Value(
                time,
                bytes,
                isRetained,
                text,
                text == null && whole ? Base64.getEncoder().encodeToString(value) : null,
                value.length == bytes);
    }

    private TopicRow row(@Nullable String topic, Level level, boolean whole) {
        TopicRow.Value last = topic == null ? null : last(topic, level, whole);
        return new TopicRow(
                topic,
                level.messages,
                level.overflowed || !level.children.isEmpty(),
                level.overflowed ? level.unlisted : null,
                last);
    }
}
