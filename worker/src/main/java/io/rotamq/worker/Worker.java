package io.rotamq.worker;

import io.rotamq.worker.client.Connector;
import io.rotamq.worker.event.Printable;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.ledger.LedgerEntry;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds a {@link Gate} from an MQTT 5 broker, and acknowledges each message only after its outcome
 * is committed. A control thread reconnects and shuts down. Thread-safe.
 */
public final class Worker implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Worker.class.getName());
    private static final long SWEEP_MILLIS = 500;
    private static final long EXTEND_MILLIS = 50;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration QUIET_PERIOD = Duration.ofMillis(500);

    private final CountDownLatch stopRequested = new CountDownLatch(1);
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final Semaphore wakeUp = new Semaphore(0);
    private final Gate<?> gate;
    private final WorkerThreads threads;
    private final Dispatcher<?> dispatcher;
    private final BrokerSession session;
    private volatile @Nullable Duration leaveTimeout;

    Worker(Gate<?> gate, SessionSettings settings, DispatchSettings dispatch, int prepareThreads) {
        this.gate = gate;
        threads = new WorkerThreads(prepareThreads, dispatch.commitThreads(), this::fail);
        dispatcher = new Dispatcher<>(gate, dispatch, threads, this::fail);
        session = new BrokerSession(settings, gate, dispatcher, this::fail);
    }

    /**
     * Configures a worker.
     *
     * @param clientId unique in the pool and the same after a restart, so that the broker resends
     *     what was unacknowledged
     */
    public static WorkerBuilder builder(Connector connector, String clientId) {
        return new WorkerBuilder(connector, clientId);
    }

    void start() {
        // A resumed session delivers while the worker is still subscribing.
        threads.repeat(EXTEND_MILLIS, () -> session.receiver().jobs.extendDue());
        threads.repeat(RunningCommit.TICK_MILLIS, dispatcher::watch);
        try {
            session.connectFirst();
        } catch (IOException | RuntimeException e) {
            shutDown(false);
            throw new WorkerException("the worker cannot start: " + e.getMessage(), e);
        }
        gate.restartGapTimers();
        threads.repeat(SWEEP_MILLIS, this::sweep);
        new Thread(this::control, "rotamq-worker-control").start();
    }

    private void sweep() {
        if (!session.isConnected()) {
            restartGapTimers();
        }
        dispatcher.sweep();
    }

    /**
     * A window full of deferred records can stop the client from reading, which ends each
     * connection. Only the gap timeout frees that window, so those reconnects must not postpone it.
     */
    private void restartGapTimers() {
        if (!session.isBlockedByWindow()) {
            gate.restartGapTimers();
        }
    }

    private void control() {
        try {
            stayConnected();
            Duration timeout = leaveTimeout;
            if (timeout != null) {
                drainSession(timeout);
            }
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            fail(e);
        } finally {
            // After a failure the broker must count an attempt, or it would never give a bad job
            // up.
            shutDown(failure.get() == null && leaveTimeout == null && session.isConnected());
        }
    }

    private void stayConnected() throws InterruptedException {
        while (stopRequested.getCount() > 0) {
            CompletableFuture<String> ended = session.receiver().ended;
            ended.thenRun(wakeUp::release);
            wakeUp.acquire();
            if (stopRequested.getCount() > 0) {
                reconnect(ended.join());
            }
        }
    }

    private void reconnect(String cause) throws InterruptedException {
        String reason = cause;
        for (int failures = 1; ; failures++) {
            LOG.log(Level.WARNING, "Reconnecting to the broker: " + Printable.of(reason));
            session.disconnect();
            if (stopRequested.await(Scheduler.backoffMillis(failures), TimeUnit.MILLISECONDS)) {
                return;
            }
            try {
                session.connect();
                restartGapTimers();
                dispatcher.counters.of(WorkerCounter.RECONNECTS).increment();
                LOG.log(Level.INFO, "Reconnected to the broker");
                return;
            } catch (IOException e) {
                restartGapTimers();
                reason = e.toString();
            }
        }
    }

    /** MQTT has no end-of-queue signal, so the session counts as drained after a quiet period. */
    private void drainSession(Duration timeout) throws IOException {
        long start = System.nanoTime();
        session.unsubscribe();
        Receiver receiver = session.receiver();
        while (failure.get() == null && session.isConnected() && !elapsed(start, timeout)) {
            long received = receiver.received();
            boolean settled = session.unacknowledged() == 0;
            waitFor(() -> receiver.received() != received, QUIET_PERIOD);
            if (settled && receiver.received() == received && session.isConnected()) {
                return;
            }
        }
        throw new IOException("the session was not drained; restart this client id to finish it");
    }

    private void shutDown(boolean orderly) {
        try {
            session.stopReceiving();
            dispatcher.stop();
            if (orderly) {
                session.leaveDurableGroups();
            }
            waitFor(dispatcher::isIdle, CLOSE_TIMEOUT);
            session.disconnect();
        } finally {
            threads.shutdown();
            terminated.complete(null);
        }
    }

    private static void waitFor(BooleanSupplier condition, Duration timeout) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean() && !elapsed(start, timeout)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    private static boolean elapsed(long startNanos, Duration duration) {
        return Duration.ofNanos(System.nanoTime() - startNanos).compareTo(duration) > 0;
    }

    private void fail(Throwable cause) {
        if (!terminated.isDone() && failure.compareAndSet(null, cause)) {
            LOG.log(Level.ERROR, "The worker is stopping: " + Printable.of(cause));
        }
        requestStop();
    }

    private void requestStop() {
        stopRequested.countDown();
        wakeUp.release();
    }

    /**
     * Waits until the worker has ended.
     *
     * @throws WorkerException if a failure ended it
     */
    public void await() throws InterruptedException {
        stopRequested.await();
        terminated.join();
        Throwable cause = failure.get();
        if (cause != null) {
            throw new WorkerException("the worker stopped: " + cause.getMessage(), cause);
        }
    }

    /** Whether the worker has a connection to the broker. */
    public boolean isConnected() {
        return session.isConnected();
    }

    /** Whether a durable group has granted explicit settlement, on the latest connection. */
    public boolean settlesExplicitly() {
        return session.settlesExplicitly();
    }

    /** The gate that this worker feeds. */
    public Gate<?> gate() {
        return gate;
    }

    /** The counter's value since the start. */
    public long count(WorkerCounter counter) {
        return dispatcher.counters.of(counter).sum();
    }

    /** The messages received but not yet acknowledged or settled. */
    public int unacknowledged() {
        return session.unacknowledged();
    }

    /** The ledger's entries for this worker's subscriptions. */
    public List<LedgerEntry> subscriptions() {
        return session.ledger.entries();
    }

    /**
     * Leaves the pool permanently: unsubscribes, finishes what the broker has queued for this
     * worker, and closes.
     *
     * @throws WorkerException if that fails or exceeds the timeout
     */
    public void leave(Duration timeout) throws InterruptedException {
        if (stopRequested.getCount() == 0) {
            throw new WorkerException("the worker has already stopped", failure.get());
        }
        leaveTimeout = timeout;
        requestStop();
        await();
    }

    /**
     * Unsubscribes from durable groups, gives queued records up to 10 seconds, then disconnects.
     * The session and its other subscriptions stay for a restart.
     */
    @Override
    public void close() {
        requestStop();
        terminated.join();
    }
}
