package io.rotamq.core.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.UserProperty;
import java.util.stream.Stream;

/**
 * A job's properties without its position and timeout, for a worker that names jobs by their ids.
 * Parsing properties is most of what a job costs in Python.
 */
public final class BriefProperties {
    /** In CONNECT. */
    public static final UserProperty REQUEST = new UserProperty("rotamq-properties", "brief");

    private static final byte[] JOB_ID = "job-id".getBytes(UTF_8);
    private static final byte[] FIRST = "stream".getBytes(UTF_8);
    private static final byte[][] OMITTED =
            Stream.of("stream", "partition", "offset", ConnectionJobs.STREAM_ID, "ack-timeout-ms")
                    .map(name -> name.getBytes(UTF_8))
                    .toArray(byte[][]::new);

    private BriefProperties() {}

    /** The publisher's properties stay, also if they have these names [MQTT-3.3.2-18]. */
    public static byte[] of(byte[] properties) {
        int brokers = UserProperties.lastIndexOf(properties, FIRST);
        return brokers >= 0 && UserProperties.lastIndexOf(properties, JOB_ID) > brokers
                ? UserProperties.without(properties, brokers, OMITTED)
                : properties;
    }
}
