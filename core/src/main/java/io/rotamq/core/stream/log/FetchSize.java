package io.rotamq.core.stream.log;

import java.util.function.IntSupplier;

/**
 * Sizes the fetches of one reader of a partition. Keys with backlogs read it in many places at
 * once, and full fetches for all of them would push each other out of the cache before they are
 * used. So each place gets its share of the cache, which doubles while fetches are consecutive.
 */
public final class FetchSize {
    static final int MAX_BYTES = 256 << 10;
    private static final int MIN_BYTES = 2 << 10;

    /** However small, a fetch takes about as long as reading so many records. */
    private static final int MIN_COST = 128;

    private final IntSupplier places;
    private long from;
    private int records;
    private int bytes;
    private long fetched;

    /**
     * @param places in how many places it may be reading now; 0 for full fetches
     */
    public FetchSize(IntSupplier places) {
        this.places = places;
    }

    /** The bytes for a fetch that begins now. */
    int begin(long offset, long cacheBytes) {
        int count = places.getAsInt();
        long share = count == 0 ? MAX_BYTES : cacheBytes / 2 / count;
        boolean consecutive = offset >= from + records && offset < from + 2L * records;
        from = offset;
        records = 0;
        bytes = Math.clamp(Math.max(share, consecutive ? 2L * bytes : 0), MIN_BYTES, MAX_BYTES);
        return bytes;
    }

    /** The fetch has yielded so many records. */
    void ended(int count) {
        records = count;
        fetched += Math.max(count, MIN_COST);
    }

    /** What the fetches since the last call have cost, in records. */
    public long takeFetched() {
        long count = fetched;
        fetched = 0;
        return count;
    }
}
