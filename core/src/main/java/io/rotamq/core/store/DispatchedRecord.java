package io.rotamq.core.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The messages that locked their keys when this node gave up a group's key queues. Earlier releases
 * ignore it.
 *
 * @param id differs with each start, since the record of an earlier process may still apply
 * @param messages their ids in the store
 */
public record DispatchedRecord(long id, String group, Set<Long> messages) {
    private static final int VERSION = 1;
    private static final String PREFIX = "core/dispatched/";

    public void put(Batch batch) {
        batch.put(Kind.META).utf8(key()).value().u8(VERSION).varint(messages.size());
        messages.forEach(batch::u64);
        batch.end();
    }

    public void delete(Batch batch) {
        batch.delete(Kind.META).utf8(key()).end();
    }

    private String key() {
        return PREFIX + id + "/" + group;
    }

    /** Null for another entry of the kind META. */
    public static @Nullable DispatchedRecord read(byte[] key, byte[] value) {
        String name = new String(key, UTF_8);
        if (!name.startsWith(PREFIX)) {
            return null;
        }
        RecordReader in = RecordReader.value(Kind.META, value, VERSION);
        Set<Long> messages = new TreeSet<>();
        for (long left = in.varint(); left > 0; left--) {
            messages.add(in.u64());
        }
        in.end();
        String[] parts = name.substring(PREFIX.length()).split("/", 2);
        return new DispatchedRecord(Long.parseLong(parts[0]), parts[1], messages);
    }
}
