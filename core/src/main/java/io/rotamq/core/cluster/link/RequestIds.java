package io.rotamq.core.cluster.link;

/**
 * Generates the ids of one shard's requests to peers. From the high bits down, an id holds the
 * process's incarnation, a counter, and the shard that waits for the answer. Owned by the shard.
 */
public final class RequestIds {
    public static final int SHARDS = 64;

    /** The limit on one shard's unanswered messages to one peer. */
    public static final int MAXIMUM_IN_FLIGHT = 1 << 13;

    private static final int SHARD_BITS = 6;
    private static final int PROCESS_SHIFT = 47;
    private static final long PROCESSES = 0xFFFF;

    private long next;

    public RequestIds(long incarnation, int shard) {
        next = (incarnation & PROCESSES) << PROCESS_SHIFT | 1L << SHARD_BITS | shard;
    }

    /** Never 0. */
    public long next() {
        long id = next;
        next += 1L << SHARD_BITS;
        return id;
    }

    /** The shard that generated the id. */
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

    /** The low bits of the incarnation, enough to distinguish consecutive processes of a node. */
    public static int process(long id) {
        return (int) (id >>> PROCESS_SHIFT);
    }
}
