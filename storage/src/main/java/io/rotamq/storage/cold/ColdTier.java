package io.rotamq.storage.cold;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Logs;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Extends local logs into an object store. Owns the maintenance thread, which offloads segments and
 * deletes unused objects, and retries both through an outage. Thread-safe.
 */
public final class ColdTier implements Logs, AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int DELETIONS_PER_PASS = 256;
    private static final String PROBE_KEY = ".rotamq-probe";

    private final Map<String, TieredLog> logs = new ConcurrentHashMap<>();
    private final Logs local;
    private final ObjectStore objects;
    private final TierPolicy policy;
    private final InstantSource clock;
    private final Manifest manifest;
    private final TierStatus status;
    private final ColdReads reads;
    private final Offloader offloader;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread =
            Thread.ofPlatform().name("cold-maintenance").daemon().unstarted(this::run);
    private boolean probed;

    /** A part of a maintenance pass; returns whether more work may be due. */
    private interface Step {
        boolean run() throws IOException;
    }

    /**
     * Loads the manifest without contacting the object store.
     *
     * @param store holds the manifest; the store of the local logs, so that a backup has both
     * @param objects closed with this tier
     */
    public ColdTier(
            Store store,
            Logs local,
            ObjectStore objects,
            TierPolicy policy,
            RecordFormat format,
            InstantSource clock) {
        this.local = local;
        this.objects = objects;
        this.policy = policy;
        this.clock = clock;
        this.manifest = new Manifest(store, clock);
        this.status = new TierStatus(clock);
        this.reads = new ColdReads(objects, status, policy.cacheBytes());
        this.offloader = new Offloader(store, manifest, objects, policy, format, status);
    }

    /** Starts offloading and deleting in the background. */
    public void start() {
        thread.start();
    }

    @Override
    public Log open(String name) {
        return logs.computeIfAbsent(name, this::load);
    }

    private TieredLog load(String name) {
        try {
            return new TieredLog(name, local.open(name), manifest, reads);
        } catch (IOException e) {
            throw new StoreException("cannot open log " + name + ": " + e.getMessage(), e);
        }
    }

    public TierStatus status() {
        return status;
    }

    /** The usage of each open log, by name. */
    public Map<String, ColdUsage> usage() {
        Map<String, ColdUsage> usage = new TreeMap<>();
        logs.keySet().forEach(name -> usage.put(name, manifest.usage(name)));
        return usage;
    }

    /** Unused objects that are not deleted yet. */
    public int pendingDeletions() {
        return manifest.deletions().size();
    }

    private void run() {
        try {
            long pause = 0;
            while (!closed.await(pause, TimeUnit.MILLISECONDS)) {
                pause = maintain() ? 0 : INTERVAL.toMillis();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** One pass; returns whether more work may be due. */
    boolean maintain() {
        logs.values().removeIf(TieredLog::isDeleted);
        // Independent steps: a full bucket refuses uploads until deletions make room.
        boolean moreUploads = attempt(TierOperation.UPLOAD, this::offload);
        boolean moreDeletions = attempt(TierOperation.DELETE, this::deleteUnused);
        return moreUploads || moreDeletions;
    }

    private boolean attempt(TierOperation operation, Step step) {
        try {
            boolean more = step.run();
            status.succeeded(operation);
            return more;
        } catch (IOException | RuntimeException e) { // the maintenance thread must survive
            if (closed.getCount() > 0) {
                status.failed(operation, e);
            }
            return false;
        }
    }

    private boolean offload() throws IOException {
        if (!probed) {
            // Reports wrong settings now, and never trims what could be written but not read.
            objects.put(PROBE_KEY, new byte[1]);
            objects.get(PROBE_KEY, 0, 1);
            objects.delete(PROBE_KEY);
            probed = true;
        }
        return offloader.offload(logs.values(), clock.millis());
    }

    private boolean deleteUnused() throws IOException {
        for (TieredLog log : logs.values()) {
            manifest.trim(log.name(), log.start());
        }
        long latest = clock.millis() - policy.deleteDelay().toMillis();
        List<Deletion> due =
                manifest.deletions().stream()
                        .takeWhile(deletion -> deletion.since() <= latest)
                        .limit(DELETIONS_PER_PASS)
                        .toList();
        for (Deletion deletion : due) {
            // The marker comes second, because a full bucket has no room for it before.
            objects.delete(deletion.key());
            if (deletion.trimmedTo() > 0) {
                TrimMarker.advance(objects, deletion.log(), deletion.trimmedTo());
            }
            manifest.deleted(deletion);
        }
        return due.size() == DELETIONS_PER_PASS;
    }

    /** Does not wait for a stalled upload; the next start deletes its object. */
    @Override
    public void close() {
        closed.countDown();
        thread.interrupt();
        reads.close();
        try {
            thread.join(INTERVAL.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        objects.close();
    }
}
