package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * A topic's retained message. It embeds the content instead of referring to a {@link
 * MessageRecord}, because retained messages live long and are rarely shared.
 *
 * @param content has no payload in a tombstone, which only a cluster stores
 * @param version its replication version; null on a standalone node
 */
public record RetainedRecord(Content content, @Nullable TopicVersion version) {
    /** The format version in which a replication version follows the content. */
    private static final int VERSIONED = 3;

    /**
     * The replication version of a topic's latest change.
     *
     * @param time when the change was made
     * @param node where the change was made
     * @param since when the topic's message was removed, in milliseconds of the wall clock
     * @param missing whether the topic has a message that this node had no room for
     */
    public record TopicVersion(long time, String node, long since, boolean missing) {}

    /** A tombstone: the topic has no message. */
    public static RetainedRecord tombstone(TopicName topic, TopicVersion stored) {
        Publish nothing =
                new Publish(topic, new byte[0], 0, true, false, 0, -1, Publish.NO_PROPERTIES);
        return new RetainedRecord(
                new Content(nothing, "", 0, Content.UNKNOWN, Content.NEVER), stored);
    }

    public boolean isTombstone() {
        return content.publish().payload().length == 0;
    }

    public void put(Batch batch) {
        batch.put(Kind.RETAINED)
                .bytes(content.publish().topic().toUtf8())
                .value()
                .u8(version == null ? Content.VERSION : VERSIONED);
        content.write(batch);
        if (version != null) {
            batch.varint(version.time());
            RecordFields.text(batch, version.node());
            batch.varint(version.since());
            RecordFields.flag(batch, version.missing());
        }
        batch.end();
    }

    public static void delete(Batch batch, TopicName topic) {
        batch.delete(Kind.RETAINED).bytes(topic.toUtf8()).end();
    }

    public static RetainedRecord read(byte[] value) {
        RecordReader in = RecordReader.value(Kind.RETAINED, value, VERSIONED);
        Content content = Content.read(in);
        TopicVersion stored =
                in.version() < VERSIONED
                        ? null
                        : new TopicVersion(in.varint(), in.text(), in.varint(), in.flag());
        in.end();
        return new RetainedRecord(content, stored);
    }
}
