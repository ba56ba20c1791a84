package io.rotamq.core.stream.delay;

import io.rotamq.core.admin.trace.TraceEvent.Field;
import io.rotamq.core.admin.trace.TraceEvent.Step;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.port.Log;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Publish;
import org.jspecify.annotations.Nullable;

/**
 * A row of the queue.
 *
 * @param record the message as it was published, under its {@code $delayed} topic
 */
public record DelayedMessage(DelayedId id, DelayedTopic topic, StreamRecord record) {
    /** Null if the row is of a newer format. */
    static @Nullable DelayedMessage of(Log.Row row) {
        if (!StreamRecord.isReadable(row.value())) {
            return null;
        }
        StreamRecord record = new StreamRecord(0, row.value());
        DelayedTopic topic = DelayedTopic.parse(record.topic());
        return topic == null ? null : new DelayedMessage(DelayedId.of(row.key()), topic, record);
    }

    /** What is released, with the whole of its Message Expiry Interval. */
    public Publish toPublish() {
        return new Publish(
                topic.target(),
                record.payload(),
                record.qos(),
                record.retain(),
                false,
                0,
                record.remainingExpiry(record.time()),
                record.properties());
    }

    /** Messages with the same number are released in order: one publisher's with one delay. */
    long orderingKey() {
        return (long) record.publisher().hashCode() << Integer.SIZE | topic.seconds();
    }

    /** Records a step while a trace runs. */
    void trace(Tracer tracer, Step step, String detail) {
        tracer.event(step)
                .topic(topic.target())
                .involving(record.publisher())
                .with(Field.PUBLISHER, record.publisher())
                .with(Field.MESSAGE, id.toString())
                .with(Field.DETAIL, detail)
                .record();
    }
}
