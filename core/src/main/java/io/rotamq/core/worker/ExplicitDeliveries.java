package io.rotamq.core.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.job.retry.ErrorText;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.port.Connection;
import io.rotamq.core.worker.load.Silence;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.topic.TopicName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Explicit settlement of plain groups' jobs on one connection, for libraries that send PUBACK on
 * receipt. A delivery stays in flight until both its PUBACK and its settlement have come, and then
 * ends as if the PUBACK had carried that result. Owned by the session's shard.
 */
public final class ExplicitDeliveries {
    private static final String ACK_TIMEOUT = "ack-timeout-ms";
    private static final byte[] ACK_TIMEOUT_NAME = ACK_TIMEOUT.getBytes(UTF_8);
    private static final byte[] SETTLE_NAME = ConnectionJobs.PROPERTY.getBytes(UTF_8);

    private final LongSupplier clock;
    private final Consumer<Puback> session;
    private final String prefix;
    private final Map<TopicName, PlainJob> unsettled = new HashMap<>();
    private final Map<Integer, PlainJob> byPacketId = new HashMap<>();
    private long sequence;

    private static final class PlainJob {
        final int packetId;
        final Worker worker;
        final TopicName topic;
        boolean received;
        long extendedAt = Job.NEVER;

        /** The milliseconds granted at {@link #extendedAt}. */
        long extension;

        /** Set if the settlement has overtaken the PUBACK. */
        @Nullable Runnable finish;

        PlainJob(int packetId, Worker worker, TopicName topic) {
            this.packetId = packetId;
            this.worker = worker;
            this.topic = topic;
        }
    }

    /**
     * @param token differs between the session's connections
     * @param session takes the PUBACK that a settled delivery ends with
     */
    public ExplicitDeliveries(long token, LongSupplier clock, Consumer<Puback> session) {
        this.clock = clock;
        this.session = session;
        prefix = "$SYS/settle/g" + Long.toUnsignedString(token, Character.MAX_RADIX) + "/";
    }

    /**
     * Returns the message with its settle topic. It has none at QoS 0 or 2, or if the client's
     * Maximum Packet Size leaves no room.
     */
    public Publish register(
            Connection to, int packetId, int qos, Grant grant, Worker worker, Publish publish) {
        byte[] properties =
                UserProperties.without(
                        UserProperties.without(publish.properties(), SETTLE_NAME),
                        ACK_TIMEOUT_NAME);
        String topic = prefix + ++sequence;
        long timeout = ackTimeout(worker);
        byte[] timed =
                timeout == 0
                        ? properties
                        : UserProperties.append(properties, ACK_TIMEOUT, Long.toString(timeout));
        Publish labelled =
                publish.withProperties(
                        UserProperties.append(timed, ConnectionJobs.PROPERTY, topic));
        if (qos != 1 || !to.fits(labelled, 1, publish.messageExpiry(), grant.identifiers())) {
            return publish.withProperties(properties);
        }
        PlainJob job =
                new PlainJob(
                        packetId,
                        worker,
                        Objects.requireNonNull(TopicName.parse(topic.getBytes(UTF_8))));
        unsettled.put(job.topic, job);
        byPacketId.put(packetId, job);
        return labelled;
    }

    /** Takes a PUBACK; false if that is to end its delivery as usual. */
    public boolean acknowledged(int packetId, ReasonCode code) {
        PlainJob job = byPacketId.get(packetId);
        if (job == null) {
            return false;
        }
        job.received = true;
        if (job.finish != null) {
            job.finish.run();
        } else if (code.isError()) {
            unsettled.remove(job.topic);
            byPacketId.remove(packetId);
            return false;
        }
        return true;
    }

    public boolean isUnsettled(TopicName topic) {
        return unsettled.containsKey(topic);
    }

    /** Applies a worker's settlement; null if it took effect. */
    public ConnectionJobs.@Nullable Refusal settle(Publish publish) {
        PlainJob job = unsettled.get(publish.topic());
        if (job == null) {
            return ConnectionJobs.NO_SUCH_JOB;
        }
        switch (Settlement.of(publish)) {
            case Settlement.Malformed(String reason) -> {
                return new ConnectionJobs.Refusal(ReasonCode.PAYLOAD_FORMAT_INVALID, reason);
            }
            case Settlement.Extend(long millis) -> {
                job.extendedAt = clock.getAsLong();
                job.extension = millis > 0 ? millis : ackTimeout(job.worker);
            }
            case Settlement.End(_, JobResult result) -> {
                unsettled.remove(job.topic);
                job.finish = () -> finish(job, result, publish.payload());
                if (job.received) {
                    job.finish.run();
                }
            }
        }
        return null;
    }

    /** Whether the worker has asked for more time than has passed. */
    public boolean isExtended(int packetId) {
        PlainJob job = byPacketId.get(packetId);
        return job != null && clock.getAsLong() < job.extendedAt + job.extension;
    }

    /** Gives the {@link Silence} about a delivery from the time that the worker has spent on it. */
    public LongUnaryOperator silence(int packetId) {
        PlainJob job = byPacketId.get(packetId);
        if (job == null) {
            return LongUnaryOperator.identity();
        }
        return running ->
                Silence.ofExplicitJob(
                        job.extendedAt == Job.NEVER ? running : clock.getAsLong() - job.extendedAt,
                        job.extension,
                        ackTimeout(job.worker));
    }

    private void finish(PlainJob job, JobResult result, byte[] payload) {
        int packetId = job.packetId;
        byPacketId.remove(packetId);
        if (result.kind() == JobResult.Kind.ACKNOWLEDGED) {
            session.accept(new Puback(packetId, ReasonCode.SUCCESS, Details.NONE));
        } else {
            List<UserProperty> said =
                    List.of(
                            new UserProperty(ConnectionJobs.PROPERTY, ErrorText.start(payload)),
                            new UserProperty(ErrorText.PROPERTY, result.detail()));
            session.accept(
                    new Puback(packetId, ReasonCode.UNSPECIFIED_ERROR, new Details(null, said)));
        }
    }

    private static long ackTimeout(Worker worker) {
        return worker.group().settings().retry().ackTimeout();
    }
}
