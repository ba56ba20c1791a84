package io.rotamq.core.cluster.link;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongConsumer;

/**
 * Generates cluster-wide message ids, and tracks the latest id of each series. Every shard of every
 * process has two series, each starting at its own offset in a range of 2^57: one for QoS 0 and one
 * for QoS 1 and 2, because the link keeps order within each but not between them. One number per
 * series therefore shows which messages a node has received. Written by one thread at a time; any
 * thread may read.
 *
 * <p>A history for each session would burden those that never move, and equal payloads can be
 * distinct messages.
 */
public final class MessageIds {
    private static final int SERIES_SHIFT = 57;

    private static final long MIX = 0x9E37_79B9_7F4A_7C15L;

    private final AtomicLongArray latest = new AtomicLongArray(2 * RequestIds.SHARDS);

    /** The two series of one shard of a process. */
    public static MessageIds of(String node, long incarnation, int shard) {
        MessageIds own = new MessageIds();
        long offset =
                (node.hashCode() * MIX + incarnation) * MIX >>> Long.SIZE - SERIES_SHIFT + 1 | 1;
        own.record(2L * shard << SERIES_SHIFT | offset);
        own.record(2L * shard + 1 << SERIES_SHIFT | offset);
        return own;
    }

    /** The id of the next message published on that shard; never 0. */
    public long next(int shard, int qos) {
        long identity = latest.getPlain(2 * shard + Math.min(qos, 1)) + 1;
        record(identity);
        return identity;
    }

    /** Records an id as the latest of its series. */
    public void record(long identity) {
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
