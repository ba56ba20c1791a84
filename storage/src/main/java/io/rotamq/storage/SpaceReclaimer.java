package io.rotamq.storage;

import io.rotamq.core.port.Store.Kind;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the disk space of deleted entries, which RocksDB by itself does only under further writes.
 * A flush releases the WAL files and lets RocksDB compact the tombstones of queues ({@link
 * RocksDbOptions}). Trimmed logs are compacted range by range, since a full compaction would need
 * as much space again. {@link SmallTables} are merged.
 *
 * <p>Runs on its own thread and finds its work by inspecting the database, so writes pay nothing
 * for it.
 */
final class SpaceReclaimer {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaimer.class);
    private static final Duration TICK = Duration.ofSeconds(5);

    /** A pass runs at every third tick, and at every tick while the disk is nearly full. */
    private static final int TICKS_PER_PASS = 3;

    /** Less than this is not worth a flush. A store that writes less between two passes is idle. */
    private static final long MIN_BYTES = 1 << 20;

    private static final long MAX_IDLE_WAL_BYTES = 8 << 20;

    /**
     * Compacting a range rewrites the retained records that share its files. That pays off for a
     * range as large as one file, or once trimmed records take a fifth of all log files.
     */
    private static final long LARGE_RANGE_BYTES = 32 << 20;

    private static final int LARGE_SHARE_DIVISOR = 5;

    private final Database database;
    private final Thread thread =
            Thread.ofPlatform().name("rotamq-storage-reclaim").daemon().unstarted(this::run);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicBoolean nearlyFull = new AtomicBoolean();

    /** Cancelling stops a running compaction; the flag must be set once before its first use. */
    private final CompactRangeOptions compaction =
            new CompactRangeOptions()
                    .setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
                    .setCanceled(false);

    /** The size that RocksDB still estimates for a range after its compaction. */
    private final Map<TrimmedRange, Long> remainders = new HashMap<>();

    private List<TrimmedRange> rangesAtFlush = List.of(TrimmedRange.WHOLE);
    private long previousWalBytes;

    SpaceReclaimer(Database database) {
        this.database = database;
    }

    void start() {
        thread.start();
    }

    /** Makes the next pass come sooner and free smaller amounts. Any thread. */
    void diskNearlyFull() {
        nearlyFull.set(true);
    }

    private void run() {
        try {
            for (long tick = 1; !closed.await(TICK.toMillis(), TimeUnit.MILLISECONDS); tick++) {
                boolean urgent = nearlyFull.getAndSet(false);
                if (urgent || tick % TICKS_PER_PASS == 0) {
                    tryReclaim(urgent);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void tryReclaim(boolean urgent) {
        try {
            reclaim(urgent);
        } catch (RocksDBException | IOException | RuntimeException e) { // the thread must survive
            if (closed.getCount() > 0) {
                LOG.warn("cannot free the disk space of deleted entries: {}", e.toString());
            }
        }
    }

    /** One pass. Synchronized because tests call it beside the thread. */
    synchronized void reclaim(boolean urgent) throws RocksDBException, IOException {
        List<TrimmedRange> ranges = TrimmedRange.all(database);
        long walBytes = walBytes();
        boolean idle = Math.abs(walBytes - previousWalBytes) < MIN_BYTES;
        previousWalBytes = walBytes;
        remainders.keySet().retainAll(new HashSet<>(ranges));
        boolean trimmed =
                !ranges.equals(rangesAtFlush) && walBytes + pendingBytes(ranges) >= MIN_BYTES;
        boolean flush = urgent || trimmed || (idle && walBytes >= MAX_IDLE_WAL_BYTES);
        if (flush) {
            database.flush();
            rangesAtFlush = ranges;
        }
        long pending = pendingBytes(ranges);
        if ((flush || pending >= MIN_BYTES) && compact(ranges, pending, urgent) && !flush) {
            // A log that came and went between two passes changed no range, but filled the WAL.
            database.flush();
        }
        for (Kind kind : Kind.values()) {
            SmallTables.merge(database.rocks(), database.column(kind));
        }
    }

    /** Returns whether any range was worth compacting. */
    private boolean compact(List<TrimmedRange> ranges, long pendingBytes, boolean urgent)
            throws RocksDBException {
        long allBytes = database.property(Kind.LOG, "rocksdb.live-sst-files-size");
        long minBytes = urgent ? MIN_BYTES : LARGE_RANGE_BYTES;
        if (pendingBytes >= allBytes / LARGE_SHARE_DIVISOR) {
            minBytes = 1;
        }

        boolean any = false;
        for (TrimmedRange range : ranges) {
            // Measured again, since compacting one range also cleans others in the same files.
            if (pendingBytes(range) >= minBytes) {
                database.rocks()
                        .compactRange(
                                database.column(Kind.LOG), range.from(), range.to(), compaction);
                remainders.put(range, range.fileBytes(database));
                any = true;
            }
        }
        return any;
    }

    private long pendingBytes(List<TrimmedRange> ranges) {
        return ranges.stream().mapToLong(this::pendingBytes).sum();
    }

    private long pendingBytes(TrimmedRange range) {
        return Math.max(0, range.fileBytes(database) - remainders.getOrDefault(range, 0L));
    }

    private long walBytes() throws IOException {
        long bytes = 0;
        for (Path file : DurableFiles.list(database.directory())) {
            // Unlike Files.size, this gives 0 for a file that RocksDB has just deleted.
            bytes += file.toString().endsWith(".log") ? file.toFile().length() : 0;
        }
        return bytes;
    }

    /** Cancels a running compaction and waits for the thread. */
    void close() {
        if (closed.getCount() == 0) {
            return;
        }
        closed.countDown();
        compaction.setCanceled(true);
        GroupCommit.joinUninterruptibly(thread);
        compaction.close();
    }
}
