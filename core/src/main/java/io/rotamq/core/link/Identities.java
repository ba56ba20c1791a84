package io.rotamq.core.link;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongConsumer;

/**
 * What tells messages apart in a cluster, and the latest of each series. Every shard of every
 * process counts two series, each from a place of its own among 2^57: one for QoS 0 and one for the
 * rest, since the link keeps the order within these but not between them. So one number says which
 * messages of a series a node has had. Written by one thread at a time, read by any.
 */
public final class Identities {
    private static final int SERIES_SHIFT = 57;

    private static final long MIX = 0x9E37_79B9_7F4A_7C15L;

    private final AtomicLongArray latest = new AtomicLongArray(2 * Ids.SHARDS);

    /** The two series of one shard of a process. */
    public static Identities of(String node, long incarnation, int shard) {
        Identities own = new Identities();
        long place =
                (node.hashCode() * MIX + incarnation) * MIX >>> Long.SIZE - SERIES_SHIFT + 1 | 1;
        own.note(2L * shard << SERIES_SHIFT | place);
        own.note(2L * shard + 1 << SERIES_SHIFT | place);
        return own;
    }

    /** The identity of the next message that is published to that shard; never 0. */
    public long next(int shard, int qos) {
        long identity = latest.getPlain(2 * shard + Math.min(qos, 1)) + 1;
        note(identity);
        return identity;
    }

    /** It is the latest of its series. */
    public void note(long identity) {
        latest.setRelease((int) (identity >>> SERIES_SHIFT), identity);
    }

    public void forEachLatest(LongConsumer sink) {
        for (int i = 0; i < latest.length(); i++) {
            long identity = latest.get(i);
            if (identity != 0) {
                sink.accept(identity);
            }
        }
    }
}
