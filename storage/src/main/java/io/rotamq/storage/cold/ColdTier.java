package io.rotamq.storage.cold;

import io.rotamq.core.port.Clock;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Logs;
import io.rotamq.core.port.Store;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Extends local logs into an object store. Owns the maintenance thread, which offloads segments and
 * deletes unused objects, and retries both through an outage. Thread-safe.
 */
public final class ColdTier implements Logs, AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** How soon an idle tier notices an outage. Each check costs one request per store. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

    /** Unique, since the nodes of a cluster share the object store. */
    private final String probeKey = ".rotamq-probe-" + UUID.randomUUID();

    private final Map<TieredStore, Store> stores = new ConcurrentHashMap<>();
    private final TieredStore own;
    private final ObjectStore objects;
    private final TierPolicy policy;
    private final Clock clock;
    private final RecordFormat format;
    private final TierStatus status;
    private final ColdReads reads;

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread =
            Thread.ofPlatform().name("cold-maintenance").daemon().unstarted(this::run);
    private boolean probed;

    /** The stores whose markers the latest check found. */
    private Set<TieredStore> checked = Set.of();

    private long nextCheck = Long.MIN_VALUE;

    /** A part of a maintenance pass; returns whether more work may be due. */
    private interface Step {
        boolean run(TieredStore store) throws IOException;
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
        this(store, local, objects, policy, format, (Clock) clock::millis);
    }

    /** The same with the broker's clock, whose jumps shorten no delay. */
    public ColdTier(
            Store store,
            Logs local,
            ObjectStore objects,
            TierPolicy policy,
            RecordFormat format,
            Clock clock) {

        this.objects = objects;
        this.policy = policy;
        this.clock = clock;
        this.format = format;
        this.status = new TierStatus(() -> Instant.ofEpochMilli(clock.millis()));
        this.reads = new ColdReads(objects, status, policy.cacheBytes());
        this.own = attach(store, local);
    }

    /**
     * Extends the logs of one more store, from the manifest in that store, until {@link #detach}.
     */
    public TieredStore attach(Store store, Logs local) {
        Manifest manifest = new Manifest(store, () -> Instant.ofEpochMilli(clock.wallMillis()));
        TieredStore tiered =
                new TieredStore(
                        local,
                        manifest,
                        new Offloader(store, manifest, objects, policy, format, status),
                        objects,
                        reads);
        stores.put(tiered, store);
        return tiered;
    }

    /** Whoever attaches the store next deletes an unfinished upload. */
    public void detach(TieredStore store) {
        stores.remove(store);
    }

    /** Starts offloading and deleting in the background. */
    public void start() {
        thread.start();
    }

    @Override
    public Log open(String name) {
        return own.open(name);
    }

    public TierStatus status() {
        return status;
    }

    /** The usage of each open log, by name. */
    public Map<String, ColdUsage> usage() {
        Map<String, ColdUsage> usage = new TreeMap<>();
        stores.keySet().forEach(each -> each.addUsage(usage));
        return usage;
    }

    /** Unused objects that are not deleted yet. */
    public int pendingDeletions() {
        return stores.keySet().stream().mapToInt(TieredStore::pendingDeletions).sum();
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
        stores.keySet().forEach(TieredStore::forgetDeletedLogs);
        List<TieredStore> attached = List.copyOf(stores.keySet());
        status.working();
        // Independent steps: a full bucket refuses uploads until deletions make room.
        boolean moreUploads =
                check(attached) && attempt(TierOperation.UPLOAD, attached, this::offload);
        boolean moreDeletions = attempt(TierOperation.DELETE, attached, this::deleteUnused);
        status.idle();
        return moreUploads || moreDeletions;
    }

    /** Returns whether the object store is the expected one and works; reports it otherwise. */
    private boolean check(List<TieredStore> attached) {
        if (checked.containsAll(attached) && clock.millis() < nextCheck) {
            return true;
        }
        checked = Set.of();
        try {
            createMarkers(unmarked(attached));
            probe();
        } catch (IOException | RuntimeException e) { // the maintenance thread must survive
            report(TierOperation.UPLOAD, e);
            return false;
        }
        checked = Set.copyOf(attached);
        nextCheck = clock.millis() + CHECK_INTERVAL.toMillis();
        return true;
    }

    /**
     * The stores that need a new marker.
     *
     * @throws IOException if any store shows that this is not the object store it has used
     */
    private static List<TieredStore> unmarked(List<TieredStore> attached) throws IOException {
        List<TieredStore> unmarked = new ArrayList<>();
        for (TieredStore store : attached) {
            TierMarker marker = store.marker();
            if (marker.isPresent()) {
                continue;
            }
            boolean plausible =
                    marker.hasSegments()
                            ? marker.findsSegment()
                            : !marker.isExpected() || anyFindsSegment(attached);
            if (!plausible && !marker.isOverridden()) {
                throw marker.missing();
            }
            unmarked.add(store);
        }
        return unmarked;
    }

    private static boolean anyFindsSegment(List<TieredStore> attached) throws IOException {
        for (TieredStore store : attached) {
            if (store.marker().findsSegment()) {
                return true;
            }
        }
        return false;
    }

    private void createMarkers(List<TieredStore> unmarked) throws IOException {
        for (TieredStore store : unmarked) {
            try {
                store.marker().create();
            } catch (IOException e) {
                if (!hasEnded(store)) {
                    throw e;
                }
            }
        }
    }

    /** Reports wrong settings at once, and never trims what could be written but not read. */
    private void probe() throws IOException {
        if (!probed) {
            objects.put(probeKey, new byte[1]);
            objects.get(probeKey, 0, 1);
            objects.delete(probeKey);
            probed = true;
        }
    }

    private boolean attempt(TierOperation operation, List<TieredStore> attached, Step step) {
        boolean more = false;
        Exception failure = null;
        for (TieredStore store : attached) {
            status.working();
            try {
                more |= step.run(store);
            } catch (IOException | RuntimeException e) { // the maintenance thread must survive
                failure = hasEnded(store) ? failure : e;
            }
        }
        if (failure == null) {
            status.succeeded(operation);
        } else {
            checked = Set.of();
            report(operation, failure);
        }
        return more && failure == null;
    }

    private void report(TierOperation operation, Exception failure) {
        if (closed.getCount() > 0) {
            status.failed(operation, failure);
        }
    }

    /** The end of a leader's term is no failure of the tier. */
    private boolean hasEnded(TieredStore tiered) {
        Store store = stores.get(tiered);
        return store == null || (tiered != own && store.state() instanceof Store.State.Failed);
    }

    private boolean offload(TieredStore store) throws IOException {
        return store.offload(clock.wallMillis());
    }

    private boolean deleteUnused(TieredStore store) throws IOException {
        return store.deleteUnused(clock.wallMillisAgo(policy.deleteDelay().toMillis()));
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
