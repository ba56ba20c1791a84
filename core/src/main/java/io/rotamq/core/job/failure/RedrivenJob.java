package io.rotamq.core.job.failure;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.job.retry.Timestamps;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.UserProperty;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A job that was a dead letter. Its record has the id, the time and the letter as its last three
 * user properties, and a flag that no publisher can set.
 *
 * @param time when it was first stored, in milliseconds since 1970
 * @param letter the id of the dead letter, which tells one redrive of the job from the next
 */
public record RedrivenJob(JobId id, long time, String letter) {
    public static final String JOB_ID = "job-id";
    public static final String REDRIVEN = "redriven";

    private static final String JOB_TIME = "job-time";
    private static final byte[] FIRST_NAME = JOB_ID.getBytes(UTF_8);

    /** Null for any other record. */
    public static @Nullable RedrivenJob of(StreamRecord record) {
        if (!record.isRedriven()) {
            return null;
        }
        byte[] all = record.properties();
        List<UserProperty> last =
                UserProperties.decode(
                        Arrays.copyOfRange(
                                all, UserProperties.lastIndexOf(all, FIRST_NAME), all.length));
        return new RedrivenJob(
                JobId.parse(last.get(0).value()).orElseThrow(),
                Instant.parse(last.get(1).value()).toEpochMilli(),
                last.get(2).value());
    }

    /** The properties that the publisher gave a record, redriven or not. */
    public static byte[] published(StreamRecord record) {
        byte[] all = record.properties();
        return record.isRedriven()
                ? Arrays.copyOf(all, UserProperties.lastIndexOf(all, FIRST_NAME))
                : all;
    }

    /** The record that gives the original to one group again. */
    public byte[] encode(Publish original, String publisher, String key, long groupId) {
        byte[] properties =
                UserProperties.append(
                        original.properties(),
                        JOB_ID,
                        id.toString(),
                        JOB_TIME,
                        Timestamps.format(time),
                        REDRIVEN,
                        letter);
        byte[] encoded =
                StreamRecord.encode(original.withProperties(properties), publisher, key, groupId);
        StreamRecord.markRedriven(encoded);
        return encoded;
    }
}
