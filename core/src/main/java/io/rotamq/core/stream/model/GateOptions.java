package io.rotamq.core.stream.model;

import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a stream does about repeats and gaps before it stores a message; null is nothing. */
public record GateOptions(@Nullable Deduplicate deduplicate, @Nullable Sequence sequence) {
    public static final GateOptions NONE = new GateOptions(null, null);

    /** The client identifier under which messages are published to the rejected topic. */
    public static final String REJECTING_CLIENT = "$rejected";

    private static final String DEDUPLICATE = "deduplicate";
    private static final String SEQUENCE = "sequence";

    /** Joins stored fields; neither a source nor a topic contains it. */
    private static final String SEPARATOR = "\0";

    /**
     * Stores a message once per key and id.
     *
     * @param window in milliseconds
     */
    public record Deduplicate(FieldSource id, long window) {}

    /** What ends the wait for a missing record. */
    public enum OnGap {
        SKIP,
        STOP
    }

    /** Why a message goes to the rejected topic. */
    public enum Reason {
        LATE,
        CONFLICT,
        UNREADABLE,
        /** No rejection, but the notice of a skipped gap. */
        GAP;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Stores the messages of each key and generation in the order of their numbers.
     *
     * @param first {@link #ANY} or the first number of a generation
     * @param gapTimeout in milliseconds
     * @param rejectedTopic may end with {@link #REASON_LEVEL}
     * @param modulus at which the numbers begin again with 0; 0 if they never do
     */
    public record Sequence(
            FieldSource number,
            @Nullable FieldSource generation,
            long first,
            long gapTimeout,
            OnGap onGap,
            int maxParked,
            String rejectedTopic,
            long modulus) {
        public static final long ANY = -1;

        /** Leaves room for the number after it. */
        public static final long MAX_NUMBER = Long.MAX_VALUE - 1;

        /** Puts the reason in the topic, for workers that cannot read user properties. */
        public static final String REASON_LEVEL = "/{reason}";

        /** The gate counts on through each wrap; this is a count as its publisher writes it. */
        public long wrapped(long count) {
            return modulus == 0 ? count : Math.floorMod(count, modulus);
        }

        public boolean hasReasonLevel() {
            return rejectedTopic.endsWith(REASON_LEVEL);
        }

        public TopicName rejectedTopic(Reason reason) {
            return TopicName.of(withLevel(reason.label()));
        }

        TopicFilter rejectedFilter() {
            return Objects.requireNonNull(TopicFilter.parse(withLevel("+")));
        }

        private String withLevel(String level) {
            return hasReasonLevel()
                    ? rejectedTopic.substring(0, rejectedTopic.lastIndexOf('/') + 1) + level
                    : rejectedTopic;
        }
    }

    public boolean isOn() {
        return deduplicate != null || sequence != null;
    }

    public List<TopicName> rejectedTopics() {
        return sequence == null
                ? List.of()
                : Arrays.stream(Reason.values()).map(sequence::rejectedTopic).distinct().toList();
    }

    boolean rejects(TopicName topic) {
        return sequence != null && sequence.rejectedFilter().matches(topic);
    }

    /** The stored form, by name. */
    public Map<String, String> encode() {
        Map<String, String> stored = new LinkedHashMap<>();
        if (deduplicate != null) {
            stored.put(DEDUPLICATE, join(deduplicate.id(), deduplicate.window()));
        }
        if (sequence != null) {
            stored.put(
                    SEQUENCE,
                    join(
                                    sequence.number(),
                                    Objects.toString(sequence.generation(), ""),
                                    sequence.first(),
                                    sequence.gapTimeout(),
                                    sequence.onGap(),
                                    sequence.maxParked(),
                                    sequence.rejectedTopic())
                            + (sequence.modulus() == 0 ? "" : SEPARATOR + sequence.modulus()));
        }
        return stored;
    }

    /** Adds an entry of {@link #encode}; other names change nothing. */
    public GateOptions decode(String name, String value) {
        String[] fields = value.split(SEPARATOR, -1);
        return switch (name) {
            case DEDUPLICATE ->
                    new GateOptions(
                            new Deduplicate(source(fields[0]), Long.parseLong(fields[1])),
                            sequence);
            case SEQUENCE ->
                    new GateOptions(
                            deduplicate,
                            new Sequence(
                                    source(fields[0]),
                                    fields[1].isEmpty() ? null : source(fields[1]),
                                    Long.parseLong(fields[2]),
                                    Long.parseLong(fields[3]),
                                    OnGap.valueOf(fields[4]),
                                    Integer.parseInt(fields[5]),
                                    fields[6],
                                    fields.length > 7 ? Long.parseLong(fields[7]) : 0));
            default -> this;
        };
    }

    private static String join(Object... fields) {
        return Stream.of(fields).map(Object::toString).collect(Collectors.joining(SEPARATOR));
    }

    private static FieldSource source(String text) {
        return FieldSource.parse(text).orElseThrow(IllegalArgumentException::new);
    }
}
