package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a replay of retained messages to a new subscription. The messages are matched
 * again after a restart, so only the topics already sent are stored, each together with its
 * delivery.
 *
 * @param id the replay's id, which is never reused
 * @param sentTopic a topic that was sent; null in the record of the replay itself
 */
public record ReplayRecord(
        long session, long id, @Nullable TopicName sentTopic, @Nullable SubscriptionFilter filter) {
    private static final int VERSION = 1;

    /** The record of the replay itself. */
    public static ReplayRecord of(long session, long number, SubscriptionFilter filter) {
        return new ReplayRecord(session, number, null, filter);
    }

    /** The record of a topic whose message was sent. */
    public static ReplayRecord sentTopic(long session, long number, TopicName topic) {
        return new ReplayRecord(session, number, topic, null);
    }

    public void put(Batch batch) {
        batch.put(Kind.REPLAY).u64(session).u64(id);
        if (sentTopic != null) {
            batch.bytes(sentTopic.toUtf8());
        }
        batch.value().u8(VERSION);
        if (filter != null) {
            RecordFields.text(batch, filter.toString());
        }
        batch.end();
    }

    /** Deletes all records of a replay. */
    public static void delete(Batch batch, long session, long number) {
        batch.deleteRange(Kind.REPLAY, key(session, number), key(session, number + 1));
    }

    private static byte[] key(long session, long number) {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(session).putLong(number).array();
    }

    public static ReplayRecord read(byte[] key, byte[] value) {
        RecordReader name = RecordReader.key(Kind.REPLAY, key);
        long session = name.u64();
        long number = name.u64();
        byte[] topic = name.rest();
        RecordReader in = RecordReader.value(Kind.REPLAY, value, VERSION);
        TopicName passed = topic.length == 0 ? null : TopicName.parse(topic);
        SubscriptionFilter filter = topic.length == 0 ? SubscriptionFilter.parse(in.text()) : null;
        in.end();
        if (passed == null && filter == null) {
            throw in.damaged();
        }
        return new ReplayRecord(session, number, passed, filter);
    }
}
