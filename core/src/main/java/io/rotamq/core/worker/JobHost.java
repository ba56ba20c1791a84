package io.rotamq.core.worker;

import io.rotamq.core.admin.trace.hook.SessionTrace;
import io.rotamq.core.durablegroup.source.DeliveryListener;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/** What a {@link JobTracker} needs of its worker and connection. Called on the session's shard. */
public interface JobHost {

    /** The group, as {@code $share/name/filter}. */
    String group();

    JobRules rules();

    /** Whether its jobs come with their settle topics, and their lease keeps their deadlines. */
    boolean hasLease();

    /** Sends a message with a credit that was claimed for it. */
    void send(Publish publish, DeliveryListener listener);

    /** Passes a result on to the stream's shard. */
    void report(JobListener listener, JobResult result);

    /** Returns a delivery that is not sent after all, and its credit. */
    void returnUnsent(JobListener listener);

    /** Whether the worker has unsubscribed. */
    boolean hasLeft();

    /** Whether the group has another connected worker. */
    boolean hasOtherWorkers();

    /** False while the broker leaves the client's packets unread, as under a rate limit. */
    boolean isReading();

    /** Whether the session's window or the worker's own limit is used up. */
    boolean isFull();

    void disconnect(String reason);

    /** Null unless a trace may want the events of that delivery. */
    @Nullable SessionTrace trace(TopicName topic, byte[] properties);
}
