package io.rotamq.storage.cold;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves reads of offloaded records on its own threads, so that a slow bucket delays no local read.
 */
final class ColdReads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ColdReads.class);
    private static final int THREADS = 8;

    /** In an outage, queued reads fail together and do not each wait for their own timeout. */
    private static final Duration MAX_QUEUE_TIME = Duration.ofSeconds(10);

    private final ExecutorService threads =
            Executors.newFixedThreadPool(
                    THREADS, Thread.ofPlatform().name("cold-read-", 0).daemon().factory());
    private final ObjectStore objects;
    private final SegmentReader reader;
    private final TierStatus status;

    ColdReads(ObjectStore objects, TierStatus status, long cacheBytes) {
        this.objects = objects;
        this.status = status;
        this.reader = new SegmentReader(objects, status, cacheBytes);
    }

    TierStatus status() {
        return status;
    }

    void submit(TieredLog log, long from, int max, int maxBytes, Log.Reading reading) {
        Request request = new Request(log, from, max, maxBytes, reading, System.nanoTime());
        try {
            threads.execute(() -> serve(request));
        } catch (RejectedExecutionException _) {
            request.failAsClosed();
        }
    }

    private record Request(
            TieredLog log, long from, int max, int maxBytes, Log.Reading reading, long queuedAt) {
        void failAsClosed() {
            reading.failed(
                    new Store.Failure(Store.Failure.Cause.CLOSED, "the cold tier is closed"));
        }
    }

    private void serve(Request request) {
        if (threads.isShutdown()) {
            request.failAsClosed();
            return;
        }
        List<Log.Entry> entries;
        try {
            entries = read(request);
        } catch (IOException | RuntimeException e) { // every read must be answered
            request.reading()
                    .failed(
                            new Store.Failure(
                                    Store.Failure.Cause.UNKNOWN,
                                    status.failed(TierOperation.READ, e)));
            return;
        }
        if (entries.isEmpty()) {
            request.log()
                    .read(request.from(), request.max(), request.maxBytes(), request.reading());
        } else {
            request.reading().read(entries, request.log().end());
        }
    }

    /** Empty if the records were trimmed meanwhile, and the read must start over. */
    private List<Log.Entry> read(Request request) throws IOException {
        if (System.nanoTime() - request.queuedAt() > MAX_QUEUE_TIME.toNanos()) {
            throw new IOException("the object store does not answer in time");
        }
        TieredLog log = request.log();
        long from = Math.max(request.from(), log.start());
        Segment segment = log.segmentAt(from);
        if (segment == null) {
            return List.of();
        }
        try {
            return reader.read(
                    segment, Math.max(from, segment.first()), request.max(), request.maxBytes());
        } catch (NoSuchFileException e) {
            skipIfExpired(log, segment);
            if (segment.end() > log.start()) {
                throw new IOException(
                        "the object %s with offsets %d to %d is missing from %s"
                                .formatted(
                                        segment.key(),
                                        segment.first(),
                                        segment.end() - 1,
                                        objects.location()),
                        e);
            }
            return List.of();
        }
    }

    private void skipIfExpired(TieredLog log, Segment missing) throws IOException {
        if (missing.equals(log.segmentAt(0))
                && TrimMarker.read(objects, log.name()) >= missing.end()) {
            LOG.warn(
                    "Skipping {}: retention deleted it after this store was backed up",
                    missing.key());
            log.advanceStart(missing.end());
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
