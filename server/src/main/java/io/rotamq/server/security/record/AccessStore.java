package io.rotamq.server.security.record;

import io.rotamq.api.ApiException;
import io.rotamq.api.Futures;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.link.Channels;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the access records for all nodes, and keeps their copies in step: the store's, the other
 * nodes' and etcd's. Thread-safe.
 */
public final class AccessStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AccessStore.class);
    private static final long TICK_SECONDS = 1;
    private static final long FORGET_SECONDS = 60;
    private static final long SAVE_SECONDS = 10;

    /** A record takes about a third of this. */
    private static final long HEAP_PER_RECORD = 1_024;

    private static final int MAX_RECORDS = 1_000_000;
    private static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);

    private final AccessRecords records;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("rotamq-access").daemon().factory());
    private final Clock clock;

    // Set during the start, before other threads call.
    private @Nullable StoredRecords stored;
    private @Nullable Cluster cluster;
    private @Nullable PeerExchange peers;
    private @Nullable EtcdMirror mirror;

    private volatile boolean changing;
    private volatile CompletableFuture<Boolean> sessionsChecked = DONE;
    private volatile Supplier<List<String>> downNodes = List::of;

    /** Confined to the timer. */
    private final PullSchedule pulls = new PullSchedule();

    public AccessStore(Clock clock) {
        this.clock = clock;
        this.records = new AccessRecords(clock);
        records.listen((_, _) -> changing = true);
    }

    public AccessRecords records() {
        return records;
    }

    /**
     * Reads the stored records and starts to follow the others. Before the node joins its cluster.
     *
     * @param store null if storage is off
     * @param joining null on a standalone broker
     * @throws io.rotamq.core.port.StoreException if a stored record cannot be read
     */
    public void open(@Nullable Store store, @Nullable Cluster joining) {
        stored = store == null ? null : new StoredRecords(records, store);
        cluster = joining;
        if (joining != null) {
            mirror = new EtcdMirror(records, joining.ports().registry(), clock::millis);
            peers = new PeerExchange(records, joining, this::awaitInForce, clock::millis);
            joining.accessListener(mirror);
            joining.channels().listen(Channels.ACCESS, peers);
        }
        var _ =
                timer.scheduleWithFixedDelay(
                        this::tick, TICK_SECONDS, TICK_SECONDS, TimeUnit.SECONDS);
        var _ =
                timer.scheduleWithFixedDelay(
                        records::forgetEnded, FORGET_SECONDS, FORGET_SECONDS, TimeUnit.SECONDS);
    }

    /** Names the nodes that should run but cannot be reached, also those that etcd has dropped. */
    public void watchDownNodes(Supplier<List<String>> names) {
        downNodes = names;
    }

    /**
     * Adds the nodes that are down to those that did not answer. A node that is cut off loses its
     * lease within seconds and is then not asked, but it may still admit clients.
     */
    public List<String> withDownNodes(List<String> unanswered) {
        return Stream.concat(unanswered.stream(), downNodes.get().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private void tick() {
        try {
            if (stored != null) {
                stored.retry();
            }
            if (mirror != null) {
                mirror.catchUp();
            }
            if (peers != null) {
                peers.tick();
            }
            boolean due = pulls.isDue(changing, isCurrent());
            changing = false;
            if (due && synchronize().isEmpty()) {
                pulls.answeredByAll();
            }
        } catch (ApiException | RuntimeException e) { // it would cancel the schedule
            LOG.warn("Fetching the users, rules and bans of other nodes failed: {}", e.toString());
        }
    }

    private boolean isCurrent() {
        return cluster != null && !cluster.isOutdated() && caughtUp().getNow(false);
    }

    /** Takes what the other nodes know; returns those that did not answer. */
    public List<String> synchronize() throws ApiException {
        return peers == null ? List.of() : peers.pull();
    }

    /**
     * Puts the changes in force and stores them, here and on every node that can be reached.
     *
     * @return the other nodes, which fetch them later
     * @throws ApiException if this node could not store them; they are in force all the same
     */
    public List<String> change(List<AccessRecord> changes) throws ApiException {
        records.merge(changes);
        if (mirror != null) {
            mirror.write(changes);
        }
        if (peers == null) {
            awaitInForce();
            return List.of();
        }
        boolean hasRule = changes.stream().anyMatch(each -> each.kind().equals(AccessRecord.RULE));
        // A node that lacks earlier rules must not apply this one without them.
        return withDownNodes(
                peers.push(hasRule ? new ArrayList<>(records.all(AccessRecord.RULE)) : changes));
    }

    /**
     * Notes that the sessions are being checked against the records merged so far.
     *
     * @return to be run when they all are
     */
    public Runnable checkingSessions() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        sessionsChecked = done;
        return () -> done.complete(true);
    }

    /** Returns once all that was merged is stored, and no session has what that revokes. */
    private void awaitInForce() throws ApiException {
        awaitSaved();
        var _ = Futures.await(sessionsChecked);
    }

    /** Returns once all that was merged is stored. */
    public void awaitSaved() throws ApiException {
        String problem;
        try {
            saved().get(SAVE_SECONDS, TimeUnit.SECONDS);
            return;
        } catch (ExecutionException e) {
            problem = e.getCause() == null ? e.toString() : e.getCause().getMessage();
        } catch (TimeoutException e) {
            problem = "the store did not commit it within " + SAVE_SECONDS + " s";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            problem = "interrupted";
        }
        throw ApiException.unavailable(
                "the change applies, but would not survive a restart: " + problem);
    }

    /** Completes when all that was merged is stored. */
    public CompletableFuture<?> saved() {
        return stored == null ? DONE : stored.save();
    }

    /** Whether a restart of this broker loses the records. */
    public boolean isInMemoryOnly() {
        return stored == null && cluster == null;
    }

    /** Refuses to add that many records if they could exhaust the heap. */
    public void requireRoomFor(int count) throws ApiException {
        long limit = Math.min(MAX_RECORDS, Runtime.getRuntime().maxMemory() / HEAP_PER_RECORD);
        if (records.size() + count > limit) {
            throw ApiException.conflict(
                    "there is room for %d users, rules and certificates, including removed ones%s"
                            .formatted(
                                    limit, limit < MAX_RECORDS ? "; raise the heap's size" : ""));
        }
    }

    /**
     * Logins wait for this, for a few seconds at most, while a node that starts or was cut off
     * catches up. False if it still knows too little to judge them.
     */
    public CompletableFuture<Boolean> caughtUp() {
        return peers == null ? DONE : peers.caughtUp();
    }

    /** The number of records that etcd is not known to have. */
    public int unmirrored() {
        return mirror == null ? 0 : mirror.backlog();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        if (stored != null) {
            stored.close();
        }
    }
}
