package io.rotamq.storage.layout;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The entry that says that a store may lack writes which it had acknowledged. Each restore gives it
 * a new value, and each log compares that with the last one that it has seen.
 */
public final class RestoreMark {
    /** Of a store that was never restored. */
    public static final long NONE = 0;

    private static final String KEY = "restored";

    /** Fifteen digits: exact in JavaScript, and above the times that identify streams. */
    private static final long LOWEST_ID = 100_000_000_000_000L;

    private RestoreMark() {}

    public static byte[] key() {
        return KEY.getBytes(UTF_8);
    }

    public static long read(byte @Nullable [] value) {
        return value == null ? NONE : ByteBuffer.wrap(value).getLong();
    }

    public static Batch renew() {
        return new Batch().put(Store.Kind.META).utf8(KEY).value().u64(newId()).end().essential();
    }

    /** Random, since a backup may be restored twice, and under a wrong clock. */
    public static long newId() {
        return ThreadLocalRandom.current().nextLong(LOWEST_ID, 10 * LOWEST_ID);
    }
}
