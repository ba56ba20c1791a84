package io.rotamq.core.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.job.ConnectionJobs;
import io.rotamq.core.job.JobResult;
import io.rotamq.core.job.Settlement;
import io.rotamq.core.port.Connection;
import io.rotamq.core.share.Member;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.topic.TopicName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Explicit settlement of plain groups' jobs on one connection, for libraries that send PUBACK on
 * receipt. A delivery stays in flight until both its PUBACK and its settlement have come, and then
 * ends as if the PUBACK had carried that result. Owned by the session's shard.
 */
final class ExplicitDeliveries {
    private static final String ACK_TIMEOUT = "ack-timeout-ms";
    private static final byte[] ACK_TIMEOUT_NAME = ACK_TIMEOUT.getBytes(UTF_8);
    private static final byte[] SETTLE_NAME = ConnectionJobs.PROPERTY.getBytes(UTF_8);

    private final Session session;
    private final String prefix;
    private final Map<TopicName, Job> unsettled = new HashMap<>();
    private final Map<Integer, Job> byPacketId = new HashMap<>();
    private long sequence;

    private static final class Job {
        final InflightDelivery delivery;
        final Member member;
        final TopicName topic;
        boolean received;
        long extendedUntil = Long.MIN_VALUE;

        /** Set if the settlement has overtaken the PUBACK. */
        @Nullable Runnable finish;

        Job(InflightDelivery delivery, Member member, TopicName topic) {
            this.delivery = delivery;
            this.member = member;
            this.topic = topic;
        }
    }

    /**
     * @param token differs between the session's connections
     */
    ExplicitDeliveries(Session session, long token) {
        this.session = session;
        prefix = "$SYS/settle/g" + Long.toUnsignedString(token, Character.MAX_RADIX) + "/";
    }

    /**
     * Returns the message with its settle topic. It has none at QoS 0 or 2, or if the client's
     * Maximum Packet Size leaves no room.
     */
    Publish register(Connection to, InflightDelivery delivery, Member member, Publish publish) {
        byte[] properties =
                UserProperties.without(
                        UserProperties.without(publish.properties(), SETTLE_NAME),
                        ACK_TIMEOUT_NAME);
        String topic = prefix + ++sequence;
        long timeout = ackTimeout(member);
        byte[] timed =
                timeout == 0
                        ? properties
                        : UserProperties.append(properties, ACK_TIMEOUT, Long.toString(timeout));
        Publish labelled =
                publish.withProperties(
                        UserProperties.append(timed, ConnectionJobs.PROPERTY, topic));
        if (delivery.qos != 1
                || !to.fits(labelled, 1, publish.messageExpiry(), delivery.grant.identifiers())) {
            return publish.withProperties(properties);
        }
        Job job =
                new Job(
                        delivery,
                        member,
                        Objects.requireNonNull(TopicName.parse(topic.getBytes(UTF_8))));
        unsettled.put(job.topic, job);
        byPacketId.put(delivery.packetId, job);
        return labelled;
    }

    /** Takes a PUBACK; false if that is to end its delivery as usual. */
    boolean acknowledged(int packetId, ReasonCode code) {
        Job job = byPacketId.get(packetId);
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

    boolean isUnsettled(TopicName topic) {
        return unsettled.containsKey(topic);
    }

    /** Applies a worker's settlement; null if it took effect. */
    ConnectionJobs.@Nullable Refusal settle(TopicName topic, byte[] payload) {
        Job job = unsettled.get(topic);
        if (job == null) {
            return ConnectionJobs.NO_SUCH_JOB;
        }
        switch (Settlement.parse(payload)) {
            case Settlement.Malformed(String reason) -> {
                return new ConnectionJobs.Refusal(ReasonCode.PAYLOAD_FORMAT_INVALID, reason);
            }
            case Settlement.Extend(long millis) ->
                    job.extendedUntil =
                            session.port.now() + (millis > 0 ? millis : ackTimeout(job.member));
            case Settlement.End(_, JobResult result) -> {
                unsettled.remove(topic);
                boolean done = result.kind() == JobResult.Kind.ACKNOWLEDGED;
                job.finish = () -> finish(job, done, payload);
                if (job.received) {
                    finish(job, done, payload);
                }
            }
        }
        return null;
    }

    /** Whether the worker has asked for more time than has passed. */
    boolean isExtended(InflightDelivery delivery) {
        Job job = byPacketId.get(delivery.packetId);
        return job != null && session.port.now() < job.extendedUntil;
    }

    private void finish(Job job, boolean done, byte[] payload) {
        int packetId = job.delivery.packetId;
        byPacketId.remove(packetId);
        if (done) {
            AckHandler.puback(session, packetId, ReasonCode.SUCCESS, Details.NONE);
        } else {
            UserProperty result =
                    new UserProperty(ConnectionJobs.PROPERTY, new String(payload, UTF_8));
            AckHandler.puback(
                    session,
                    packetId,
                    ReasonCode.UNSPECIFIED_ERROR,
                    new Details(null, List.of(result)));
        }
    }

    private static long ackTimeout(Member member) {
        return member.group().settings().retry().ackTimeout();
    }
}
