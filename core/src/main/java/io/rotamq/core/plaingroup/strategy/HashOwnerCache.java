package io.rotamq.core.plaingroup.strategy;

/**
 * Caches the owner of a hash in a roster, so that a known hash costs one look-up instead of a pass
 * over all workers. Each shard has one for all its groups, and newer entries evict older ones. It
 * holds only numbers, so it keeps no worker alive, and needs no invalidation because every roster
 * has its own stamp.
 */
final class HashOwnerCache {
    /** The hash is not in the cache. */
    static final int UNKNOWN = -1;

    /** No worker is eligible. */
    static final int NO_OWNER = -2;

    private static final int SET_BITS = 13;

    /**
     * Words per set, which fills one CPU cache line: four entries, each a hash and a packed stamp
     * and index.
     */
    private static final int SET = 8;

    private static final int INDEX_BITS = 24;
    private static final int INDEX_MASK = (1 << INDEX_BITS) - 1;

    /** Allocated on first use, since many nodes have no hashing group. */
    private long[] words = {};

    private int victim;

    /**
     * The owner's rotation index in the roster with that stamp, {@link #NO_OWNER} or {@link
     * #UNKNOWN}.
     */
    int get(long stamp, long hash) {
        if (words.length == 0) {
            return UNKNOWN;
        }
        int set = set(stamp, hash);
        for (int at = set; at < set + SET; at += 2) {
            if (words[at] == hash && words[at + 1] >>> INDEX_BITS == stamp) {
                int index = (int) words[at + 1] & INDEX_MASK;
                return index == INDEX_MASK ? NO_OWNER : index;
            }
        }
        return UNKNOWN;
    }

    void put(long stamp, long hash, int index) {
        if (words.length == 0) {
            words = new long[SET << SET_BITS];
        }
        int set = set(stamp, hash);
        int at = set;
        while (at < set + SET && words[at + 1] != 0) {
            at += 2;
        }
        if (at == set + SET) {
            victim = victim + 2 & SET - 1;
            at = set + victim;
        }
        words[at] = hash;
        words[at + 1] = stamp << INDEX_BITS | (index == NO_OWNER ? INDEX_MASK : index);
    }

    private static int set(long stamp, long hash) {
        return SET * (int) ((hash + stamp) * 0x9E37_79B9_7F4A_7C15L >>> Long.SIZE - SET_BITS);
    }
}
