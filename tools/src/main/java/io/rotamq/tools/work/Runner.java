package io.rotamq.tools.work;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.work.handler.JobHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps a connection to one of the brokers until it is stopped or refused, and then drains. */
final class Runner implements AutoCloseable {
    private static final int MAX_PACKET_BYTES = 268_435_455;
    private static final long FIRST_RECONNECT_MILLIS = 100;
    private static final long MAX_RECONNECT_MILLIS = 5_000;

    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private final CountDownLatch stopRequested = new CountDownLatch(1);
    private final CountDownLatch drained = new CountDownLatch(1);
    private final WorkSettings settings;
    private final WorkStatus status;
    private final Dispatcher dispatcher;
    private volatile boolean gaveUpJobs;

    // Owned by the event loop.
    private @Nullable BrokerSession session;
    private @Nullable String announcedFallback;
    private boolean expired;

    Runner(WorkSettings settings, JobHandler handler, WorkStatus status) {
        this.settings = settings;
        this.status = status;
        dispatcher = new Dispatcher(loop, handler, settings.jobs(), status);
        dispatcher.onProgress(this::continueDrain);
    }

    /** Returns when it has stopped: true if that was asked for and every started job ended. */
    boolean run(Duration statusInterval) throws InterruptedException {
        if (statusInterval.isPositive()) {
            long period = statusInterval.toNanos();
            loop.scheduleAtFixedRate(
                    () -> report(statusInterval), period, period, TimeUnit.NANOSECONDS);
        }
        boolean accepted = stayConnected();
        stop();
        loop.execute(this::continueDrain);
        drained.await();
        status.log("stopped: " + status.totals());
        return accepted && !gaveUpJobs;
    }

    /** Starts to drain; from any thread. */
    synchronized void stop() {
        if (stopRequested.getCount() > 0) {
            loop.execute(this::drain);
            stopRequested.countDown();
        }
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private void report(Duration interval) {
        if (drained.getCount() > 0) {
            status.report(interval);
        }
    }

    /** Returns false if it is no use trying again. */
    private boolean stayConnected() throws InterruptedException {
        int brokers = settings.client().brokers().size();
        Set<String> reported = new HashSet<>();
        boolean everSubscribed = false;
        int failures = 0;
        for (int next = 0;
                !stopRequested.await(reconnectMillis(failures, brokers), MILLISECONDS);
                next = (next + 1) % brokers) {
            long started = System.nanoTime();
            BrokerSession.End end = connect(settings.client().brokers().get(next));
            everSubscribed |= end.wasSubscribed();
            if (end.kind() == BrokerSession.Kind.DRAINED) {
                return true;
            }
            if (end.kind() == BrokerSession.Kind.TAKEN_OVER) {
                status.log(end.cause() + "; give each runner its own --client-id");
                return false;
            }
            // At the start a refusal is a mistake in the options; later the broker is being
            // changed.
            if (end.kind() == BrokerSession.Kind.REFUSED && !everSubscribed) {
                status.log(end.cause());
                return false;
            }
            if (end.wasSubscribed()) {
                status.connectionsLost.incrementAndGet();
                reported.clear();
            }
            if (reported.add(end.cause())) {
                status.log(end.cause() + (stopRequested.getCount() > 0 ? "; trying again" : ""));
            }
            boolean lasted =
                    end.wasSubscribed()
                            && System.nanoTime() - started
                                    > MILLISECONDS.toNanos(MAX_RECONNECT_MILLIS);
            failures = lasted ? 0 : failures + 1;
        }
        return true;
    }

    /**
     * All brokers are tried before each wait, which is randomised to spread a pool's reconnects.
     */
    private static long reconnectMillis(int failures, int brokers) {
        if (failures == 0 || failures % brokers != 0) {
            return 0;
        }
        long limit =
                Math.min(
                        MAX_RECONNECT_MILLIS,
                        FIRST_RECONNECT_MILLIS << Math.min(failures / brokers, 20));
        return ThreadLocalRandom.current().nextLong(limit / 2, limit);
    }

    private BrokerSession.End connect(Supplier<Endpoint> broker) {
        try {
            Endpoint endpoint = broker.get();
            BrokerSession next =
                    new BrokerSession(
                            loop,
                            settings,
                            dispatcher,
                            status,
                            fallback -> announce(endpoint, fallback));
            Connection connection = Connection.open(group, endpoint, MAX_PACKET_BYTES, next);
            loop.execute(
                    () -> {
                        session = next;
                        next.start(connection, endpoint);
                        if (status.draining) {
                            next.drain();
                        }
                    });
            BrokerSession.End end = next.ended.join();
            return new BrokerSession.End(
                    end.kind(), endpoint.address() + ": " + end.cause(), end.wasSubscribed());
        } catch (IOException | IllegalArgumentException e) {
            return new BrokerSession.End(
                    BrokerSession.Kind.LOST, String.valueOf(e.getMessage()), false);
        }
    }

    private void announce(Endpoint endpoint, @Nullable String fallback) {
        if (fallback != null && !fallback.equals(announcedFallback)) {
            status.log("no explicit settlement: " + fallback);
            status.log(
                    "jobs are acknowledged when they end, in order of arrival, so a slow one delays"
                        + " others and cannot be extended; retries happen in this process; a dead"
                        + " job gets a negative PUBACK, which the broker may simply discard");
            if (!settings.client().persistent()) {
                status.log(
                        "without --client-id, the broker may drop this runner's jobs when it is"
                                + " killed or offline");
            }
        }
        announcedFallback = fallback;
        status.log(
                "working on "
                        + settings.filter()
                        + " at "
                        + endpoint.address()
                        + " as "
                        + settings.client().id()
                        + (fallback == null ? ", with explicit settlement" : ""));
    }

    private void drain() {
        status.draining = true;
        if (status.running > 0) {
            status.log("stopping; jobs still running: " + status.running);
        }
        loop.schedule(this::giveUp, settings.drainTimeout().toNanos(), TimeUnit.NANOSECONDS);
        if (session != null && !session.ended.isDone()) {
            session.drain();
        }
    }

    /** The connection stays until the jobs have stopped, so that no other worker overlaps them. */
    private void giveUp() {
        if (!dispatcher.isDrained()) {
            gaveUpJobs = true;
            status.log("--drain-timeout has passed; unfinished jobs: " + dispatcher.held());
        }
        expired = true;
        dispatcher.abandonAll();
        continueDrain();
    }

    private void continueDrain() {
        if (!status.draining) {
            return;
        }
        if (session != null && expired && status.running == 0) {
            session.disconnect();
        } else if (session != null) {
            session.continueDrain();
        }
        if ((session == null || session.ended.isDone()) && dispatcher.isDrained()) {
            drained.countDown();
        }
    }
}
