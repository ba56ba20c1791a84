package io.rotamq.storage;

import io.rotamq.core.port.Store.Kind;
import io.rotamq.storage.layout.LogKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * A key range of the LOG column family between the retained records of two logs or paged queues.
 * Whatever SST files still hold in it was trimmed, or belongs to a deleted log. The keys are held
 * as text, which compares by value.
 */
record TrimmedRange(String fromHex, String toHex) {
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] FIRST_KEY = {0};
    private static final byte[] LAST_KEY = {-1, -1, -1};

    /** The key of a page is two zeros, the id of its run and a non-negative offset. */
    private static final int RUN_PREFIX = Short.BYTES + Long.BYTES;

    private static final byte[] PAGES_END = {0, 1};

    /** Further runs are left to ordinary compaction; the oldest come first. */
    private static final int MAXIMUM_RUNS = 64;

    /** The only range of a store without logs. */
    static final TrimmedRange WHOLE =
            new TrimmedRange(HEX.formatHex(FIRST_KEY), HEX.formatHex(LAST_KEY));

    /** Derived from the stored first offset of each log, so it works on a follower too. */
    static List<TrimmedRange> all(Database database) throws RocksDBException {
        List<TrimmedRange> ranges = new ArrayList<>();
        String from = addPages(database, ranges);
        try (RocksIterator entries = database.rocks().newIterator(database.column(Kind.CURSOR))) {
            for (entries.seekToFirst(); entries.isValid(); ) {
                byte[] key = entries.key();
                LogKeys log = LogKeys.around(key);
                if (Arrays.equals(key, log.meta())) {
                    long first = LogKeys.firstOffsetIn(entries.value());
                    ranges.add(new TrimmedRange(from, HEX.formatHex(log.record(first))));
                    from = HEX.formatHex(log.record(Long.MAX_VALUE));
                    entries.seek(log.cursorsTo()); // past its rows, which may be millions
                } else {
                    entries.next();
                }
            }
            entries.status();
        }
        ranges.add(new TrimmedRange(from, HEX.formatHex(LAST_KEY)));
        return ranges;
    }

    /**
     * Adds the ranges before the runs of paged queues, which sort first; returns where those end.
     */
    private static String addPages(Database database, List<TrimmedRange> ranges)
            throws RocksDBException {
        byte[] from = FIRST_KEY;
        try (Slice end = new Slice(PAGES_END);
                ReadOptions options =
                        new ReadOptions().setFillCache(false).setIterateUpperBound(end);
                RocksIterator pages =
                        database.rocks().newIterator(database.column(Kind.LOG), options)) {
            for (pages.seek(from); pages.isValid(); pages.seek(from)) {
                if (ranges.size() == MAXIMUM_RUNS) {
                    return HEX.formatHex(PAGES_END);
                }
                byte[] first = pages.key();
                ranges.add(new TrimmedRange(HEX.formatHex(from), HEX.formatHex(first)));
                from = Arrays.copyOf(first, RUN_PREFIX + 1);
                from[RUN_PREFIX] = -1;
            }
            pages.status();
        }
        return HEX.formatHex(from);
    }

    byte[] from() {
        return HEX.parseHex(fromHex);
    }

    byte[] to() {
        return HEX.parseHex(toHex);
    }

    /** RocksDB's estimate of the range's size in SST files. */
    long fileBytes(Database database) {
        try (Slice start = new Slice(from());
                Slice limit = new Slice(to())) {
            return database.rocks()
                    .getApproximateSizes(
                            database.column(Kind.LOG),
                            List.of(new Range(start, limit)),
                            SizeApproximationFlag.INCLUDE_FILES)[0];
        }
    }
}
