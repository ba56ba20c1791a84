package io.rotamq.core.job.retry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.admin.trace.EventBuilder;
import io.rotamq.core.admin.trace.TraceEvent.Field;
import io.rotamq.core.admin.trace.TraceEvent.Step;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A message that a subscription gave up.
 *
 * @param publisher client identifier of the original's publisher
 * @param subscription that gave it up, as {@code $share/name/filter}; it does not receive the dead
 *     letter
 * @param history the encoded user properties about a durable group's job and its attempts
 */
public record DeadLetter(
        Publish original, String publisher, String subscription, Failure failure, byte[] history) {
    /** The client identifier under which dead letters are published, stored and forwarded. */
    public static final String CLIENT_ID = "$dead-letter";

    public static final String JOB_ID = "dead-letter-job-id";
    public static final String JOB_TIME = "dead-letter-job-time";

    /** Followed by an attempt's number and one of -time, -worker, -reason and -error. */
    public static final String ATTEMPT = "dead-letter-attempt-";

    private static final byte USER_PROPERTY = 0x26;

    public DeadLetter(Publish original, String publisher, String subscription, Failure failure) {
        this(original, publisher, subscription, failure, Publish.NO_PROPERTIES);
    }

    /** The letter of a durable group's job, which was first stored at that time. */
    public DeadLetter withJob(String id, long time, List<FailedAttempt> attempts) {
        byte[] all =
                UserProperties.append(
                        Publish.NO_PROPERTIES, JOB_ID, id, JOB_TIME, Timestamps.format(time));
        for (FailedAttempt each : attempts) {
            String name = ATTEMPT + each.number();
            all =
                    UserProperties.append(
                            all,
                            name + "-time",
                            Timestamps.format(each.time()),
                            name + "-worker",
                            each.worker(),
                            name + "-reason",
                            each.reason().label(),
                            name + "-error",
                            each.error());
        }
        return new DeadLetter(original, publisher, subscription, failure, all);
    }

    /** Whether the original is a dead letter itself: publishing it again could loop. */
    public boolean isRepeated() {
        return publisher.equals(CLIENT_ID);
    }

    /** The original's payload and properties, then its origin; QoS 1, without retain or expiry. */
    public Publish toPublish(TopicName topic) {
        List<byte[]> parts =
                List.of(
                        original.properties(),
                        userProperty("original-topic", original.topic().toString()),
                        userProperty("original-publisher", publisher),
                        userProperty("dead-letter-subscription", subscription),
                        userProperty("dead-letter-consumer", failure.worker()),
                        userProperty("dead-letter-reason", failure.reason().label()),
                        userProperty("dead-letter-attempts", Integer.toString(failure.attempts())),
                        failure.detail().isEmpty()
                                ? Publish.NO_PROPERTIES
                                : userProperty("dead-letter-detail", failure.detail()),
                        history);
        ByteBuffer properties =
                ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
        parts.forEach(properties::put);
        return new Publish(topic, original.payload(), 1, false, false, 0, -1, properties.array());
    }

    /** The event that ends its original's trace, still without that message's identifier. */
    public EventBuilder trace(Tracer tracer) {
        return tracer.event(Step.DEAD_LETTER)
                .topic(original.topic())
                .group(subscription)
                .client(failure.worker())
                .involving(publisher)
                .with(Field.REASON, failure.reason().label())
                .with(Field.ATTEMPT, failure.attempts())
                .with(Field.DETAIL, failure.detail().isEmpty() ? null : failure.detail());
    }

    /** Truncates between characters: a {@code $queue/} filter grows when it is spelled out. */
    private static byte[] userProperty(String name, String value) {
        byte[] key = name.getBytes(UTF_8);
        byte[] text = value.getBytes(UTF_8);
        int length = Math.min(text.length, 0xFFFF);
        while (length < text.length && (text[length] & 0xC0) == 0x80) {
            length--;
        }
        return ByteBuffer.allocate(1 + 2 * Short.BYTES + key.length + length)
                .put(USER_PROPERTY)
                .putShort((short) key.length)
                .put(key)
                .putShort((short) length)
                .put(text, 0, length)
                .array();
    }
}
