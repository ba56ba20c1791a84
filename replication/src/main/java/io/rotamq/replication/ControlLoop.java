package io.rotamq.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread that repeats a step periodically, and at once when woken. */
final class ControlLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControlLoop.class);
    static final Duration PERIOD = Duration.ofMillis(100);

    /** The loop is idle when it has neither been woken nor failed for this long. */
    private static final Duration IDLE_AFTER = Duration.ofSeconds(10);

    /** One pass, which may fail and is then tried again. */
    interface Step {
        void run() throws IOException;
    }

    private final Duration idlePeriod;
    private final Interval quiet = new Interval(IDLE_AFTER);
    private final Semaphore wakeups = new Semaphore(0);
    private volatile CompletableFuture<Boolean> ended = CompletableFuture.completedFuture(true);
    private volatile boolean closed;
    private volatile String failure = "";

    ControlLoop(Duration idlePeriod) {
        this.idlePeriod = idlePeriod;
    }

    void start(String name, Step step) {
        ended = new CompletableFuture<>();
        Thread.ofPlatform().name(name).daemon().start(() -> run(step));
    }

    void wake() {
        wakeups.release();
    }

    /** Why the last step failed; empty if it did not. */
    String failure() {
        return failure;
    }

    private void run(Step step) {
        try {
            while (!closed) {
                attempt(step);
                Duration period = quiet.hasElapsed() ? idlePeriod : PERIOD;
                if (wakeups.tryAcquire(period.toMillis(), TimeUnit.MILLISECONDS)) {
                    wakeups.drainPermits();
                    quiet.restart();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended.complete(true);
        }
    }

    private void attempt(Step step) {
        try {
            step.run();
            failure = "";
        } catch (IOException | RuntimeException e) { // the edge of the loop
            if (failure.isEmpty()) {
                LOG.error("Replication failed and will try again", e);
            }
            failure = e.toString();
            quiet.restart();
        }
    }

    @Override
    public void close() {
        closed = true;
        wake();
        ended.join();
    }
}
