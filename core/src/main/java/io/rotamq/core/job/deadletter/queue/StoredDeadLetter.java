package io.rotamq.core.job.deadletter.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.durablegroup.DeadLetters;
import io.rotamq.core.job.failure.RedrivenJob;
import io.rotamq.core.job.retry.DeadLetter;
import io.rotamq.core.job.retry.FailedAttempt;
import io.rotamq.core.job.retry.FailureReason;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.topic.TopicName;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A stream's record read as a dead letter: the original message, and why it failed. */
public final class StoredDeadLetter {
    /** The user property that marks a redriven message; its value identifies the letter. */
    public static final String REDRIVEN = RedrivenJob.REDRIVEN;

    private static final Pattern ATTEMPT_TIME =
            Pattern.compile(DeadLetter.ATTEMPT + "([0-9]{1,9})-time");
    private static final byte[] JOB_TIME = DeadLetter.JOB_TIME.getBytes(UTF_8);
    private static final String TOPIC = "original-topic";
    private static final String GROUP = "dead-letter-subscription";
    private static final List<String> STREAM_ORIGIN =
            List.of(
                    DeadLetters.ORIGINAL_STREAM,
                    "original-partition",
                    "original-offset",
                    Catalog.ORIGINAL_KEY);

    private final StreamRecord record;
    private final TopicName topic;
    private final byte[] properties;
    private final Map<String, String> added;

    private StoredDeadLetter(
            StreamRecord record, TopicName topic, byte[] properties, Map<String, String> added) {
        this.record = record;
        this.topic = topic;
        this.properties = properties;
        this.added = added;
    }

    /**
     * Null unless the record has a dead letter's form; {@link DeadLetterQueue} checks its origin.
     */
    public static @Nullable StoredDeadLetter of(StreamRecord record) {
        if (!record.publisher().equals(DeadLetter.CLIENT_ID)) {
            return null;
        }
        byte[] all = record.properties();
        int from = UserProperties.lastIndexOf(all, TOPIC.getBytes(UTF_8));
        if (from < 0) {
            return null;
        }
        int origin = UserProperties.lastIndexOf(all, DeadLetters.ORIGINAL_STREAM.getBytes(UTF_8));
        // A plain group adds no origin, and its publisher may use the same name.
        if (origin >= 0 && origin < from && names(all, origin, from).equals(STREAM_ORIGIN)) {
            from = origin;
        }
        // A search reads every letter, and has no use for the attempts that follow the job's time.
        int time = UserProperties.lastIndexOf(all, JOB_TIME);
        int to =
                time < from
                        ? all.length
                        : time
                                + UserProperties.size(
                                        JOB_TIME,
                                        UserProperties.valueAt(all, time).getBytes(UTF_8));
        Map<String, String> added = byName(all, from, to);
        TopicName topic = TopicName.parse(added.getOrDefault(TOPIC, "").getBytes(UTF_8));
        return topic == null || !added.containsKey(GROUP)
                ? null
                : new StoredDeadLetter(record, topic, Arrays.copyOf(all, from), added);
    }

    /** What operators and the {@link #REDRIVEN} property call a letter. */
    public static String id(String stream, int partition, long offset) {
        return stream + ":" + partition + ":" + offset;
    }

    private static Map<String, String> byName(byte[] properties, int from, int to) {
        Map<String, String> values = new LinkedHashMap<>();
        UserProperties.decode(Arrays.copyOfRange(properties, from, to))
                .forEach(each -> values.put(each.name(), each.value()));
        return values;
    }

    private static List<String> names(byte[] properties, int from, int to) {
        return UserProperties.decode(Arrays.copyOfRange(properties, from, to)).stream()
                .map(UserProperty::name)
                .toList();
    }

    public StreamRecord record() {
        return record;
    }

    /** The group that gave the message up, as {@code $share/name/filter}. */
    public String group() {
        return added.getOrDefault(GROUP, "");
    }

    public TopicName topic() {
        return topic;
    }

    /** The client identifier of the original's publisher. */
    public String publisher() {
        return added.getOrDefault("original-publisher", "");
    }

    /** The original's encoded properties. */
    public byte[] properties() {
        return properties;
    }

    /** The user properties that the broker added, by name, except those of the attempts. */
    public Map<String, String> added() {
        return added;
    }

    /** Null for the letter of a plain group, of a bridge, or of an earlier release. */
    public @Nullable String jobId() {
        return added.get(DeadLetter.JOB_ID);
    }

    /** When the job was first stored. Without a {@link #jobId}, when it was given up. */
    public long jobTime() {
        return time(added.get(DeadLetter.JOB_TIME));
    }

    /** Why the job was given up: its last error, or without one the reason. */
    public String error() {
        return added.getOrDefault(
                "dead-letter-detail", added.getOrDefault("dead-letter-reason", ""));
    }

    /** The first and the last attempts, oldest first; empty without a {@link #jobId}. */
    public List<FailedAttempt> attempts() {
        List<FailedAttempt> attempts = new ArrayList<>();
        byte[] all = record.properties();
        Map<String, String> values = byName(all, properties.length, all.length);
        for (String name : values.keySet()) {
            Matcher attempt = ATTEMPT_TIME.matcher(name);
            if (attempt.matches()) {
                String prefix = DeadLetter.ATTEMPT + attempt.group(1);
                String reason = values.getOrDefault(prefix + "-reason", "");
                attempts.add(
                        new FailedAttempt(
                                Integer.parseInt(attempt.group(1)),
                                time(values.get(name)),
                                values.getOrDefault(prefix + "-worker", ""),
                                Arrays.stream(FailureReason.values())
                                        .filter(each -> each.label().equals(reason))
                                        .findFirst()
                                        .orElse(FailureReason.REJECTED),
                                values.getOrDefault(prefix + "-error", "")));
            }
        }
        return attempts;
    }

    private long time(@Nullable String text) {
        try {
            return text == null ? record.time() : Instant.parse(text).toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException e) {
            return record.time();
        }
    }

    /** The original with this mark, in place of one from an earlier redrive. */
    public Publish redriven(String id) {
        Publish original = original();
        return original.withProperties(UserProperties.append(original.properties(), REDRIVEN, id));
    }

    /** The message as it was published, without the mark of an earlier redrive. */
    public Publish original() {
        int mark = UserProperties.lastIndexOf(properties, REDRIVEN.getBytes(UTF_8));
        boolean marked =
                mark >= 0
                        && UserProperties.valueAt(properties, mark).matches("[^:]+:[0-9]+:[0-9]+")
                        && mark
                                        + UserProperties.size(
                                                REDRIVEN.getBytes(UTF_8),
                                                UserProperties.valueAt(properties, mark)
                                                        .getBytes(UTF_8))
                                == properties.length;
        byte[] own = marked ? Arrays.copyOf(properties, mark) : properties;
        return new Publish(topic, record.payload(), 1, false, false, 0, -1, own);
    }
}
