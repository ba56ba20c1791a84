package io.rotamq.core.link;

/**
 * Identifiers of what one shard asks of peers: the process in the upper bits, so that those of a
 * later one are told from them, a count, and the shard that waits for the answer in the lower bits.
 * Owned by the shard.
 */
public final class Ids {
    public static final int SHARDS = 64;

    /** Messages for one peer that one shard may have unanswered. */
    public static final int MOST_OPEN = 1 << 13;

    private static final int SHARD_BITS = 6;
    private static final int PROCESS_SHIFT = 47;
    private static final long PROCESSES = 0xFFFF;

    private long next;

    public Ids(long incarnation, int shard) {
        next = (incarnation & PROCESSES) << PROCESS_SHIFT | 1L << SHARD_BITS | shard;
    }

    /** Never 0. */
    public long next() {
        long id = next;
        next += 1L << SHARD_BITS;
        return id;
    }

    /** The shard that gave it. */
    public static int shard(long id) {
        return (int) (id & SHARDS - 1);
    }

    /** A distinct key for hash tables, in which one shard's identifiers would all collide. */
    public static long key(long id) {
        return Long.rotateRight(id, SHARD_BITS);
    }

    public static long count(long id) {
        return (id & (1L << PROCESS_SHIFT) - 1) >>> SHARD_BITS;
    }

    /** Tells processes of one node apart, as far as they follow each other. */
    public static int process(long id) {
        return (int) (id >>> PROCESS_SHIFT);
    }
}
