package io.rotamq.cluster;

import io.grpc.Status;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.rotamq.cluster.EtcdSettings.Endpoint;
import io.rotamq.cluster.tls.ReloadingSslContext;
import io.rotamq.core.registry.Registry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registry on etcd. One thread of its own does and tells everything; it talks to one member of
 * etcd at a time, in an {@link EtcdSession}, and to the next when that ends. Other threads only put
 * what they want into a queue.
 */
public final class EtcdRegistry implements Registry, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdRegistry.class);

    /** A registry that has agreed on nothing for so long counts as unreachable. */
    private static final long UNREACHABLE_AFTER = TimeUnit.MILLISECONDS.toNanos(1500);

    private static final long TICK_MILLIS = 50;
    private static final long MAXIMUM_BACKOFF_MILLIS = 1000;
    private static final long WARNING_INTERVAL = TimeUnit.SECONDS.toNanos(30);
    private static final String SPACE_REMEDY =
            "; compact and defragment etcd, disarm its alarm, and run it with"
                    + " --auto-compaction-retention";

    /** What other threads want done. */
    private sealed interface Request {
        record ToWrite(EtcdWrite write) implements Request {}

        record ToRead(String key, Reading reading, long since) implements Request {}
    }

    private final EtcdSettings settings;
    private final List<Endpoint> endpoints;
    private final EtcdKeys keys;
    private final EtcdCounters counters = new EtcdCounters();
    private final @Nullable ReloadingSslContext tls;
    private final EventLoopGroup network;
    private final ScheduledExecutorService loop =
            Executors.newSingleThreadScheduledExecutor(
                    new DefaultThreadFactory("rotamq-registry", true));
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final EtcdSession.Context common;

    // Of the loop.
    private final EtcdWrites writes;
    private final Deque<Request.ToRead> pendingReads = new ArrayDeque<>();
    private @Nullable Watcher watcher;
    private @Nullable EtcdSession session;
    private Endpoint endpoint;
    private long lease;
    private int attempts;
    private int next;
    private boolean current;
    private long closeBy;
    private long warnedAt;

    // Written by the loop, read by all.
    private volatile @Nullable EtcdChannel channel;
    private volatile long lastResponse;
    private volatile String lastFailure = "not connected yet";
    private volatile @Nullable String writeRefusal;

    /**
     * Connects to nothing before {@link #watch}.
     *
     * @throws IllegalArgumentException if the TLS files are unusable
     */
    public EtcdRegistry(EtcdSettings settings) {
        this.settings = settings;
        endpoints = settings.parsedEndpoints();
        tls = endpoints.stream().anyMatch(Endpoint::encrypted) ? tls(settings.tls()) : null;
        network =
                new MultiThreadIoEventLoopGroup(
                        1,
                        new DefaultThreadFactory("rotamq-registry-io", true),
                        NioIoHandler.newFactory());
        endpoint = endpoints.getFirst();
        keys = new EtcdKeys(settings.prefix());
        writes = new EtcdWrites(keys, counters, EtcdRegistry::invoke);
        lastResponse = System.nanoTime() - UNREACHABLE_AFTER;
        common =
                new EtcdSession.Context(
                        settings,
                        keys,
                        keys.fence(UUID.randomUUID().toString()),
                        counters,
                        new SessionEvents());
        loop.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static ReloadingSslContext tls(EtcdSettings.@Nullable Tls files) {
        try {
            return files == null
                    ? ReloadingSslContext.forClient("etcd", null, null, null)
                    : ReloadingSslContext.forClient(
                            "etcd", files.ca(), files.certificate(), files.key());
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * Validates the certificate files without changing anything; the result puts them in use.
     *
     * @throws IOException if they are unusable
     */
    public Runnable prepareReload() throws IOException {
        return tls == null ? () -> {} : tls.prepareReload();
    }

    @Override
    public @Nullable String writeRefusal() {
        return writeRefusal;
    }

    @Override
    public void watch(Watcher listener) {
        loop.execute(
                () -> {
                    watcher = listener;
                    connect();
                });
    }

    @Override
    public void write(Write write, Answer answer) {
        submit(new Request.ToWrite(new EtcdWrite(write, answer, System.nanoTime())));
    }

    @Override
    public void read(String key, Reading reading) {
        submit(new Request.ToRead(key, reading, System.nanoTime()));
    }

    private void submit(Request request) {
        requests.add(request);
        if (closing.get()) {
            failQueued();
        } else if (!woken.getAndSet(true)) {
            try {
                loop.execute(this::drainRequests);
            } catch (RejectedExecutionException e) {
                failQueued();
            }
        }
    }

    /** Whoever takes one out of the queue answers it; so each is answered once. */
    private void failQueued() {
        for (Request request = requests.poll(); request != null; request = requests.poll()) {
            switch (request) {
                case Request.ToWrite(EtcdWrite write) -> write.answer().failed("closed");
                case Request.ToRead reading -> reading.reading().failed("closed");
            }
        }
    }

    private void drainRequests() {
        woken.set(false);
        for (Request request = requests.poll(); request != null; request = requests.poll()) {
            switch (request) {
                case Request.ToWrite(EtcdWrite write) -> writes.add(write);
                case Request.ToRead reading -> read(reading);
            }
        }
        writes.pump();
    }

    private void read(Request.ToRead request) {
        EtcdSession active = session;
        if (active == null || !active.isOpen()) {
            pendingReads.add(request);
            return;
        }
        active.read(
                keys.bytes(request.key()),
                response -> {
                    counters.readings.incrementAndGet();
                    Entry found =
                            response.getKvsCount() == 0 ? null : keys.entry(response.getKvs(0));
                    invoke(() -> request.reading().found(found));
                },
                status -> fail(request, EtcdReply.text(status)));
    }

    private void fail(Request.ToRead request, String reason) {
        counters.failures.incrementAndGet();
        invoke(() -> request.reading().failed(reason));
    }

    @Override
    public State state() {
        return System.nanoTime() - lastResponse < UNREACHABLE_AFTER
                ? new State.Serving()
                : new State.Unreachable(lastFailure);
    }

    /** How it is; any thread. */
    public RegistryStatistics statistics() {
        return counters.read(System.nanoTime());
    }

    private void connect() {
        if (session != null || closing.get()) {
            return;
        }
        endpoint = endpoints.get(next);
        next = (next + 1) % endpoints.size();
        counters.endpoint = endpoint.toString();
        try {
            channel = new EtcdChannel(endpoint, settings, tls, network, loop);
        } catch (RuntimeException e) { // the executor would swallow it and never connect again
            retry(e.toString());
            return;
        }
        EtcdSession created = new EtcdSession(common, channel, lease);
        session = created;
        created.begin();
    }

    private void retry(String reason) {
        lastFailure = reason;
        if (closing.get()) {
            return;
        }
        long now = System.nanoTime();
        if (attempts <= endpoints.size() || now - warnedAt >= WARNING_INTERVAL) {
            warnedAt = now;
            LOG.warn("No connection with etcd at {}, trying again: {}", endpoint, reason);
        }
        loop.schedule(this::connect, backoff(), TimeUnit.MILLISECONDS);
        attempts++;
    }

    /** Each endpoint is tried at once; when all have failed, pauses grow. */
    private long backoff() {
        int rounds = attempts / endpoints.size();
        return rounds == 0 ? 0 : Math.min(MAXIMUM_BACKOFF_MILLIS, 50L << Math.min(rounds, 5));
    }

    private void tick() {
        try {
            long now = System.nanoTime();
            EtcdSession active = session;
            if (active != null) {
                active.tick(now);
            }
            if (session == null || !session.isOpen()) {
                expire(now - settings.callTimeout().toNanos());
            }
            if (closeBy != 0 && (writes.isEmpty() || now - closeBy >= 0)) {
                finish();
            }
        } catch (RuntimeException e) {
            // The edge of the loop: a fault in one turn must not stop all later ones.
            LOG.error("Registry", e);
        }
    }

    /** Fails what waited for a connection for too long. */
    private void expire(long before) {
        String reason = "etcd is unreachable: " + lastFailure;
        writes.expire(before, reason);
        while (!pendingReads.isEmpty() && pendingReads.element().since() - before < 0) {
            fail(pendingReads.remove(), reason);
        }
    }

    /** Tells somebody something; what goes wrong there must not stop the registry. */
    private static void invoke(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            LOG.error("Who was told by the registry failed", e);
        }
    }

    /** What sessions tell; on the loop. */
    private final class SessionEvents implements EtcdSession.Listener {
        @Override
        public void established(EtcdSession active) {
            counters.connections.incrementAndGet();
            LOG.info("Connected with etcd at {}", endpoint);
            lease = active.lease();
            writes.use(active);
            while (!pendingReads.isEmpty()) {
                read(pendingReads.remove());
            }
        }

        @Override
        public void responded() {
            lastResponse = System.nanoTime();
        }

        @Override
        public void writeRefusal(@Nullable Status reason) {
            String before = writeRefusal;
            writeRefusal = reason == null ? null : "etcd refuses writes: " + EtcdReply.text(reason);
            if (reason != null && before == null) {
                LOG.error("{}{}", writeRefusal, EtcdReply.isOutOfSpace(reason) ? SPACE_REMEDY : "");
            } else if (reason == null && before != null) {
                LOG.info("etcd accepts writes again");
            }
        }

        @Override
        public void leaseLost() {
            LOG.warn("The etcd lease has expired: other nodes took this one for lost");
            lease = 0;
            counters.leasesLost.incrementAndGet();
            invoke(watcher()::leaseLost);
        }

        @Override
        public void snapshot(List<Entry> entries, long revision) {
            current = true;
            attempts = 0;
            counters.snapshots.incrementAndGet();
            long before = counters.revision.getAndSet(revision);
            if (revision < before) {
                LOG.warn(
                        "etcd went back from revision {} to {}: rewriting this node's records",
                        before,
                        revision);
            }
            invoke(() -> watcher().snapshot(entries, revision));
        }

        @Override
        public void changed(List<Change> changes, long revision) {
            counters.revision.set(revision);
            invoke(() -> watcher().changed(changes, revision));
        }

        @Override
        public void ended(EtcdSession active, String reason) {
            retry(reason);
            lease = active.lease();
            writes.use(null);
            session = null;
            if (current) {
                current = false;
                invoke(() -> watcher().outdated(reason));
            }
        }

        private Watcher watcher() {
            return Objects.requireNonNull(watcher);
        }
    }

    /**
     * Ends in order: what was asked for before is done, if it can be done in time; then the lease
     * is given back, so that everything leased is gone at once. Waits for that.
     */
    @Override
    public void close() {
        if (closing.getAndSet(true)) {
            return;
        }
        loop.execute(
                () -> {
                    drainRequests();
                    closeBy = System.nanoTime() + settings.callTimeout().toNanos();
                });
        try {
            long timeout = 3 * settings.callTimeout().toMillis();
            if (!ended.await(timeout, TimeUnit.MILLISECONDS)) {
                LOG.warn("The lease could not be given back in time; it ends by itself");
            }
            awaitLastAnswers();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        network.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        failQueued();
    }

    /** What was under way hears on the loop that its channel is closed. */
    private void awaitLastAnswers() throws InterruptedException {
        EtcdChannel last = channel;
        if (last != null) {
            last.close();
            last.awaitTermination(Duration.ofSeconds(1));
        }
        loop.shutdown();
        loop.awaitTermination(1, TimeUnit.SECONDS);
    }

    private void finish() {
        closeBy = 0;
        EtcdSession active = session;
        if (active == null || !active.isOpen()) {
            end();
        } else {
            active.revoke(this::end);
        }
    }

    private void end() {
        lastFailure = "closed";
        lastResponse = System.nanoTime() - UNREACHABLE_AFTER;
        if (session != null) {
            session.end("closed");
        }
        expire(System.nanoTime());
        ended.countDown();
    }
}
