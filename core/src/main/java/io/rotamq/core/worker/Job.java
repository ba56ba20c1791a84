package io.rotamq.core.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.durablegroup.source.DeliveryListener;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/** One delivery on a worker's connection, until it has both ended and been acknowledged. */
final class Job implements DeliveryListener {

    static final long NEVER = Long.MIN_VALUE;

    enum State {
        RUNNING,
        /** Its timeout has been reported, and a late answer still will be. */
        OVERDUE,
        /** Its last result has been reported. */
        ENDED
    }

    final JobListener listener;
    final long sequence;
    final long sentAt;
    final TopicName topic;
    final byte[] properties;

    /** Null if its PUBACK settles it. */
    @Nullable TopicName settleTopic;

    State state = State.RUNNING;
    boolean awaitsPuback = true;

    /** When an earlier job last ended. Applies to the jobs behind this one too. */
    long restartedAt = NEVER;

    long extendedAt = NEVER;

    /** When a heartbeat last extended it. */
    long heardAt = NEVER;

    /** The milliseconds granted at {@link #extendedAt}; 0 for the group's timeout. */
    int extension;

    /** Neighbours in the order of sending. */
    @Nullable Job previous;

    @Nullable Job next;
    final JobTracker tracker;

    Job(JobTracker tracker, JobListener listener, Publish publish, long sequence, long sentAt) {
        this.tracker = tracker;
        this.listener = listener;
        this.topic = publish.topic();
        this.properties = publish.properties();
        this.sequence = sequence;
        this.sentAt = sentAt;
    }

    @Override
    public void settled(Outcome outcome) {
        JobResult.Kind kind =
                switch (outcome) {
                    case ACKNOWLEDGED -> JobResult.Kind.ACKNOWLEDGED;
                    case REJECTED -> JobResult.Kind.REJECTED;
                    case UNSENT -> JobResult.Kind.UNSENT;
                    case TOO_LARGE -> JobResult.Kind.TOO_LARGE;
                };
        tracker.acknowledged(this, kind.result());
    }

    @Override
    public void rejected(Details details) {
        tracker.acknowledged(this, JobResult.ofRejection(details));
    }

    /** How often its message has been delivered, this time included. */
    int attempt() {
        return Integer.parseInt(property("attempt"));
    }

    UnsettledJob describe(String group, long now) {
        return new UnsettledJob(
                group,
                topic.toString(),
                property("stream"),
                Integer.parseInt(property("partition")),
                Long.parseLong(property("offset")),
                attempt(),
                Math.max(0, now - sentAt) / 1e3,
                settleTopic != null,
                state == State.OVERDUE);
    }

    boolean hasMessageOf(Job other) {
        return property("offset").equals(other.property("offset"))
                && property("partition").equals(other.property("partition"));
    }

    private String property(String name) {
        return UserProperties.valueAt(
                properties, UserProperties.lastIndexOf(properties, name.getBytes(UTF_8)));
    }
}
