package io.rotamq.core.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import org.jspecify.annotations.Nullable;

/**
 * Tells what the local backlog of a {@code key_shared} group is in a cluster. Earlier releases
 * ignore it.
 *
 * @param generation that of the group's whole backlog, if this node has it or its rest; otherwise 0
 */
public record KeyQueueRecord(String group, long generation) {
    private static final int VERSION = 1;
    private static final String PREFIX = "core/key-queues/";

    public void put(Batch batch) {
        batch.put(Kind.META).utf8(PREFIX + group).value().u8(VERSION).varint(generation).end();
    }

    public static void delete(Batch batch, String group) {
        batch.delete(Kind.META).utf8(PREFIX + group).end();
    }

    /** Null for another entry of the kind META. */
    public static @Nullable KeyQueueRecord read(byte[] key, byte[] value) {
        String name = new String(key, UTF_8);
        if (!name.startsWith(PREFIX)) {
            return null;
        }
        RecordReader in = RecordReader.value(Kind.META, value, VERSION);
        long generation = in.varint();
        in.end();
        return new KeyQueueRecord(name.substring(PREFIX.length()), generation);
    }
}
