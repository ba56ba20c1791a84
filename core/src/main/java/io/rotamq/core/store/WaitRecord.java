package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stored session's wait for its earlier owners, so that their messages still go first after a
 * crash. It is rewritten when they forward, and not for each message that arrives directly.
 *
 * @param lastSequence deliveries after this one have arrived directly, and wait for all of them
 */
public record WaitRecord(long session, long lastSequence, EarlierOwners waiting) {
    private static final int VERSION = 1;
    private static final byte[] PREFIX = "core/wait/".getBytes(StandardCharsets.UTF_8);

    public void put(Batch batch) {
        List<Long> numbers = waiting.numbers();
        batch.put(Kind.META).bytes(PREFIX).u64(session);
        batch.value().u8(VERSION).varint(lastSequence).varint(numbers.size());
        numbers.forEach(batch::u64);
        batch.end();
    }

    public static void delete(Batch batch, long session) {
        batch.delete(Kind.META).bytes(PREFIX).u64(session).end();
    }

    /** Null for another entry of the kind META. */
    public static @Nullable WaitRecord read(byte[] key, byte[] value) {
        if (Arrays.mismatch(key, PREFIX) != PREFIX.length) {
            return null;
        }
        long session =
                RecordReader.key(Kind.META, Arrays.copyOfRange(key, PREFIX.length, key.length))
                        .u64();
        RecordReader in = RecordReader.value(Kind.META, value, VERSION);
        long lastSequence = in.varint();
        List<Long> numbers = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            numbers.add(in.u64());
        }
        in.end();
        return new WaitRecord(session, lastSequence, EarlierOwners.of(numbers));
    }
}
