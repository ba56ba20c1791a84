package io.rotamq.core.publish;

import io.rotamq.core.plaingroup.Backpressure;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.Operation;
import io.rotamq.core.publish.PublishResult.Accepted;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One publish without an MQTT session, until it is answered. Owned by its shard. */
public final class SessionlessPublish implements ThrottledPublishers.Throttled {
    private static final Puback ACK = new Puback(1, ReasonCode.SUCCESS, Details.NONE);

    private final PublishPipeline pipeline;
    private final ThrottledPublishers throttled;
    private final Meter meter;
    private final Callback callback;
    private final AckQueue acks = new AckQueue((_, failure) -> answer(failure));
    private final PublishedJobs jobs = new PublishedJobs();
    private boolean matched;
    private @Nullable TopicName topic;
    private LogSubject subject = LogSubject.NODE;

    public SessionlessPublish(
            PublishPipeline pipeline,
            ThrottledPublishers throttled,
            Meter meter,
            Callback callback) {
        this.pipeline = pipeline;
        this.throttled = throttled;
        this.meter = meter;
        this.callback = callback;
    }

    /** Exactly one method is called, on the shard. */
    public interface Callback {
        /** An MQTT client would have its acknowledgement now. */
        void accepted(boolean matched);

        /** The same, for a caller that wants to know the message's jobs. */
        default void accepted(boolean matched, List<PublishedJob> jobs) {
            accepted(matched);
        }

        /** A permanent refusal. */
        void forbidden(String reason);

        /** The same for a malformed topic. */
        default void invalid(String reason) {
            forbidden(reason);
        }

        /** A temporary refusal: publish again later. */
        void refused(String reason);
    }

    public void publish(Publish publish, Publisher publisher) {
        subject = LogSubject.of("client", publisher.clientId());
        topic = publish.topic();

        if (TopicPermissions.isReserved(publish.topic())) {
            meter.refuse(
                    Operation.PUBLISH,
                    ReasonCode.NOT_AUTHORIZED,
                    subject,
                    TopicPermissions.RESERVED_TOPIC + ": " + publish.topic());
            callback.forbidden(TopicPermissions.RESERVED_TOPIC);
            return;
        }
        meter.count(Counter.SUBMITTED);
        meter.add(Counter.BYTES_RECEIVED, publish.payload().length);
        switch (pipeline.publish(publish, publisher, jobs)) {
            case Accepted accepted -> await(accepted, publish.qos());
            case Refused refused -> refuse(refused);
        }
    }

    private void await(Accepted accepted, int qos) {
        matched = accepted.matched();
        PendingCommit commit = accepted.commit();
        if (commit != null) {
            commit.onSettled(acks::release);
            commit.submit();
        }
        if (qos == 0) {
            callback.accepted(matched, jobs.list());
            return;
        }
        if (accepted.remoteAcks() != null) {
            accepted.remoteAcks().whenSettled(acks::release);
        }
        if (acks.acknowledge(ACK, accepted) && !accepted.backpressures().isEmpty()) {
            meter.count(Counter.ACKS_WITHHELD);
            throttled.add(this);
        }
    }

    @Override
    public boolean backpressureReleased(Backpressure backpressure) {
        return acks.release();
    }

    private void answer(@Nullable Refused failure) {
        throttled.remove(this);
        if (failure != null) {
            refuse(failure);
        } else {
            callback.accepted(matched, jobs.list());
        }
    }

    private void refuse(Refused refused) {
        meter.refusePublish(refused.dropReason(), refused.code(), subject, refused.reason(), topic);
        if (refused.code() == ReasonCode.TOPIC_NAME_INVALID) {
            callback.invalid(refused.reason());
        } else {
            callback.refused(refused.reason());
        }
    }
}
