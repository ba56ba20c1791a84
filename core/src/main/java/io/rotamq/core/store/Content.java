package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;

/**
 * The stored form of an application message.
 *
 * @param publish without DUP and packet identifier, which belong to a connection
 * @param publisher the client identifier; empty for the broker
 * @param arrival its arrival number, which orders messages
 * @param arrived its arrival time in milliseconds of the wall clock; {@link #UNKNOWN} if an older
 *     version stored it
 * @param deadline its expiry time in milliseconds of the wall clock, or {@link #NEVER}
 */
public record Content(
        Publish publish, String publisher, long arrival, long arrived, long deadline) {
    /** The format version of records that embed this one. Version 2 added the arrival time. */
    static final int VERSION = 2;

    public static final long UNKNOWN = -1;
    public static final long NEVER = Long.MAX_VALUE;

    void write(Batch out) {
        out.u8(publish.qos() | (publish.retain() ? 4 : 0) | (deadline == NEVER ? 0 : 8));
        RecordFields.blob(out, publish.topic().toUtf8());
        RecordFields.blob(out, publish.payload());
        RecordFields.blob(out, publish.properties());
        RecordFields.text(out, publisher);
        out.varint(arrival).varint(arrived + 1);
        if (deadline != NEVER) {
            out.varint(publish.messageExpiry()).varint(deadline);
        }
    }

    static Content read(RecordReader in) {
        int flags = in.u8();
        TopicName topic = TopicName.parse(in.blob());
        if (topic == null) {
            throw in.damaged();
        }
        byte[] payload = in.blob();
        byte[] properties = in.blob();
        String publisher = in.text();
        long arrival = in.varint();
        long arrived = in.version() < 2 ? UNKNOWN : in.varint() - 1;
        boolean expires = (flags & 8) != 0;
        long expiry = expires ? in.varint() : -1;
        long deadline = expires ? in.varint() : NEVER;
        Publish publish =
                new Publish(
                        topic, payload, flags & 3, (flags & 4) != 0, false, 0, expiry, properties);
        return new Content(publish, publisher, arrival, arrived, deadline);
    }
}
