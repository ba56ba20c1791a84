package io.rotamq.cluster.etcd;

import io.grpc.Status;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.rotamq.cluster.etcd.EtcdOptions.Endpoint;
import io.rotamq.cluster.tls.ReloadingSslContext;
import io.rotamq.core.cluster.registry.Registry;
import java.time.Duration;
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
 * The {@link Registry} on etcd. One thread does all the work and runs all callbacks; other threads
 * only queue requests and renew the lease. It uses one etcd member at a time, in an {@link
 * EtcdSession}, and {@link MemberChoice} says which.
 */
public final class EtcdClient implements Registry, AutoCloseable {
    /** Named after the public class, by which operators know and filter these lines. */
    private static final Logger LOG = LoggerFactory.getLogger("io.rotamq.cluster.EtcdRegistry");

    /**
     * etcd counts as unreachable after this long without a successful request. That outlasts the
     * pause between two heartbeats and an election of up to two seconds.
     */
    private static final long UNREACHABLE_AFTER = TimeUnit.MILLISECONDS.toNanos(3200);

    /**
     * The lease's renewal, the heartbeat and the watch's probe all leave on a tick, so that they
     * wake this node and etcd once. A short lease needs more frequent ticks.
     */
    private static final Duration LONGEST_TICK = Duration.ofMillis(500);

    /** A node whose registry thread hangs must give up its lease in the end. */
    private static final long LONGEST_STALL = TimeUnit.MINUTES.toNanos(1);

    private static final long CLOSE_POLL_MILLIS = 20;
    private static final long MAXIMUM_BACKOFF_MILLIS = 1000;
    private static final long WARNING_INTERVAL = TimeUnit.SECONDS.toNanos(30);
    private static final String SPACE_REMEDY =
            "; compact and defragment etcd, disarm its alarm, and run it with"
                    + " --auto-compaction-retention";

    /** A request queued by another thread. */
    private sealed interface Request {
        record ToWrite(EtcdWrite write) implements Request {}

        record ToRead(EtcdReads.Read read) implements Request {}
    }

    private final EtcdOptions settings;
    private final EtcdKeys keys;
    private final EtcdCounters counters;
    private final @Nullable ReloadingSslContext tls;
    private final EventLoopGroup network;
    private final ScheduledExecutorService loop =
            Executors.newSingleThreadScheduledExecutor(
                    new DefaultThreadFactory("rotamq-registry", true));
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final AtomicBoolean tickQueued = new AtomicBoolean();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final EtcdSession.Context common;

    // Confined to the loop.
    private final EtcdWrites writes;
    private final EtcdReads reads;
    private final MemberChoice members;
    private @Nullable Watcher watcher;
    private long lease;
    private int attempts;
    private boolean current;
    private long warnedAt;

    /** From the decision for another member until the session there is open or has failed. */
    private boolean moving;

    // Written by the loop, read by any thread.
    private volatile @Nullable EtcdSession session;
    private volatile long lastTick = System.nanoTime();
    private volatile @Nullable EtcdChannel channel;
    private volatile long lastResponse;
    private volatile String lastFailure = "not connected yet";
    private volatile @Nullable String writeRefusal;

    /** Does not connect before {@link #watch}. */
    public EtcdClient(
            EtcdOptions settings, @Nullable ReloadingSslContext tls, EtcdCounters counters) {
        this.settings = settings;
        this.tls = tls;
        this.counters = counters;
        network =
                new MultiThreadIoEventLoopGroup(
                        1,
                        new DefaultThreadFactory("rotamq-registry-io", true),
                        NioIoHandler.newFactory());
        keys = new EtcdKeys(settings.prefix());
        writes = new EtcdWrites(keys, counters, EtcdClient::invoke);
        reads = new EtcdReads(keys, counters, EtcdClient::invoke);
        lastResponse = System.nanoTime() - UNREACHABLE_AFTER;
        common =
                new EtcdSession.Context(
                        settings,
                        keys,
                        keys.fence(UUID.randomUUID().toString()),
                        counters,
                        new SessionEvents());
        members = new MemberChoice(settings, loop, common.fence(), new Moves());
        long tick = Math.min(LONGEST_TICK.toNanos(), EtcdLease.interval(settings.leaseSeconds()));
        network.scheduleWithFixedDelay(this::renewAndTick, tick, tick, TimeUnit.NANOSECONDS);
    }

    @Override
    public @Nullable String writeRefusal() {
        return writeRefusal;
    }

    @Override
    public void watch(Watcher listener) {
        loop.execute(() -> {
            watcher = listener;
            connectToNext();
        });
    }

    @Override
    public void write(Write write, Answer answer) {
        submit(new Request.ToWrite(new EtcdWrite(write, answer, System.nanoTime())));
    }

    @Override
    public void read(String key, Reading reading) {
        submit(new Request.ToRead(new EtcdReads.Read(key, reading, System.nanoTime())));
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

    /** The thread that dequeues a request answers it, so each is answered exactly once. */
    private void failQueued() {
        for (Request request = requests.poll(); request != null; request = requests.poll()) {
            switch (request) {
                case Request.ToWrite(EtcdWrite write) -> write.answer().failed("closed");
                case Request.ToRead(EtcdReads.Read read) -> read.reading().failed("closed");
            }
        }
    }

    private void drainRequests() {
        woken.set(false);
        for (Request request = requests.poll(); request != null; request = requests.poll()) {
            switch (request) {
                case Request.ToWrite(EtcdWrite write) -> writes.add(write);
                case Request.ToRead(EtcdReads.Read read) -> reads.add(read);
            }
        }
        writes.pump();
        reads.pump();
    }

    @Override
    public State state() {
        return System.nanoTime() - lastResponse < UNREACHABLE_AFTER
                ? new State.Serving()
                : new State.Unreachable(lastFailure);
    }

    private void connectToNext() {
        if (session == null && !closing.get()) {
            connect(members.next(attempts > 0), 0);
        }
    }

    private void connect(Endpoint member, long resumeAfter) {
        members.use(member);
        counters.endpoint = member.toString();
        try {
            channel = new EtcdChannel(member, settings, tls, network, loop);
        } catch (RuntimeException e) { // the executor would swallow it and never connect again
            outdate(e.toString());
            retry(e.toString());
            return;
        }
        EtcdSession created = new EtcdSession(common, channel, lease, resumeAfter);
        session = created;
        created.begin();
    }

    private void outdate(String reason) {
        if (current) {
            current = false;
            invoke(() -> Objects.requireNonNull(watcher).outdated(reason));
        }
    }

    private void retry(String reason) {
        lastFailure = reason;
        moving = false;
        if (closing.get()) {
            return;
        }
        long now = System.nanoTime();
        if (attempts <= settings.endpoints().size() || now - warnedAt >= WARNING_INTERVAL) {
            warnedAt = now;
            LOG.warn("No connection with etcd at {}, trying again: {}", members.current(), reason);
        }
        loop.schedule(this::connectToNext, backoff(), TimeUnit.MILLISECONDS);
        attempts++;
    }

    /** No delay until every endpoint has failed once; then exponential back-off. */
    private long backoff() {
        int rounds = attempts / settings.endpoints().size();
        return rounds == 0 ? 0 : Math.min(MAXIMUM_BACKOFF_MILLIS, 50L << Math.min(rounds, 5));
    }

    /**
     * On the network's thread. The tick is queued behind the responses that came before its time,
     * so a busy loop does not take them for missing.
     */
    private void renewAndTick() {
        long now = System.nanoTime();
        try {
            EtcdSession active = session;
            if (active != null && now - lastTick < LONGEST_STALL) {
                active.renewLease(now);
            }
        } catch (RuntimeException e) { // it would cancel all later ticks
            LOG.error("The renewal of the etcd lease failed", e);
        }
        if (!tickQueued.getAndSet(true)) {
            loop.execute(() -> tick(now));
        }
    }

    private void tick(long now) {
        lastTick = System.nanoTime();
        tickQueued.set(false);
        try {
            EtcdSession active = session;
            if (active != null) {
                active.tick(now);
            }
            members.tick(now);
            if (!moving && (session == null || !session.isOpen())) {
                expire(now - settings.callTimeout().toNanos());
            }
        } catch (RuntimeException e) {
            // Top of the loop: the executor would swallow it.
            LOG.error("The registry's periodic work failed", e);
        }
    }

    /** Fails the requests that have waited too long for a connection. */
    private void expire(long before) {
        String reason = "etcd is unreachable: " + lastFailure;
        writes.expire(before, reason);
        reads.expire(before, reason);
    }

    /** Runs a caller's callback; its failure must not stop the registry. */
    private static void invoke(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            LOG.error("A registry callback failed", e);
        }
    }

    private void leave(EtcdSession active, String reason) {
        lease = active.lease();
        writes.use(null);
        reads.use(null);
        session = null;
        active.end(reason);
    }

    /** Carries out the choice of a member, on the loop. */
    private final class Moves implements MemberChoice.Client {
        @Override
        public @Nullable EtcdSession session() {
            return session;
        }

        @Override
        public EtcdChannel open(Endpoint member) {
            return new EtcdChannel(member, settings, tls, network, loop);
        }

        @Override
        public void failOver(Endpoint member) {
            if (ended.getCount() == 0) {
                return;
            }
            lastFailure = "the member at " + members.current() + " is slow to answer";
            LOG.warn("Using etcd at {}, because {}", member, lastFailure);
            if (session != null) {
                leave(session, lastFailure);
            }
            outdate(lastFailure);
            moving = true;
            connect(member, 0);
        }

        @Override
        public void move(Endpoint member) {
            EtcdSession active = session;
            if (active == null || !active.canMove()) {
                return;
            }
            moving = true;
            writes.use(null);
            reads.use(null);
            active.whenIdle(() -> {
                leave(active, "moved to another member");
                connect(member, active.reported());
            });
        }
    }

    /** Handles the events of the current session, on the loop. */
    private final class SessionEvents implements EtcdSession.Listener {
        @Override
        public void established(EtcdSession active) {
            counters.connections.incrementAndGet();
            LOG.info("Connected with etcd at {}", members.current());
            lastFailure = "etcd at " + members.current() + " does not answer";
            moving = false;
            lease = active.lease();
            writes.use(active);
            reads.use(active);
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
            LOG.warn("The etcd lease has expired: other nodes consider this node lost");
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
            if (active == session) {
                retry(reason);
                if (active.hasLostWrite()) {
                    members.stay();
                }
                leave(active, reason);
                outdate(reason);
            }
        }

        private Watcher watcher() {
            return Objects.requireNonNull(watcher);
        }
    }

    /**
     * Finishes the queued requests within the call time-out, then revokes the lease, so that all
     * leased keys disappear at once. Blocks until that is done.
     */
    @Override
    public void close() {
        if (closing.getAndSet(true)) {
            return;
        }
        loop.execute(() -> {
            drainRequests();
            finishBy(System.nanoTime() + settings.callTimeout().toNanos());
        });
        try {
            long timeout = 3 * settings.callTimeout().toMillis();
            if (!ended.await(timeout, TimeUnit.MILLISECONDS)) {
                LOG.warn("The etcd lease could not be revoked in time; it will expire");
            }
            awaitLastAnswers();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        network.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        failQueued();
    }

    /** Lets the failure callbacks of calls in flight run before the loop stops. */
    private void awaitLastAnswers() throws InterruptedException {
        EtcdChannel last = channel;
        if (last != null) {
            last.close();
            last.awaitTermination(Duration.ofSeconds(1));
        }
        loop.shutdown();
        loop.awaitTermination(1, TimeUnit.SECONDS);
    }

    private void finishBy(long deadline) {
        if ((moving || !writes.isEmpty()) && System.nanoTime() - deadline < 0) {
            loop.schedule(() -> finishBy(deadline), CLOSE_POLL_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        EtcdSession active = session;
        if (active == null || !active.isOpen()) {
            end();
        } else {
            active.revoke(() -> {
                if (moving && session != active) {
                    finishBy(deadline); // at the next member
                } else {
                    end();
                }
            });
        }
    }

    private void end() {
        members.close();
        lastFailure = "closed";
        lastResponse = System.nanoTime() - UNREACHABLE_AFTER;
        if (session != null) {
            session.end("closed");
        }
        expire(System.nanoTime());
        ended.countDown();
    }
}
