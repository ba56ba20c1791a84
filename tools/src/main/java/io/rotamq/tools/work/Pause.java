package io.rotamq.tools.work;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.channel.EventLoop;
import io.rotamq.tools.work.handler.JobHandler;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps jobs from starting while the handler is at fault, and probes it with a growing delay. Used
 * on the event loop only.
 */
final class Pause {
    static final long FIRST_MILLIS = 250;
    static final long MAX_MILLIS = 10_000;

    private final EventLoop loop;
    private final JobHandler handler;
    private final WorkStatus status;
    private final Runnable onEnd;

    private volatile CompletableFuture<Boolean> ended = CompletableFuture.completedFuture(true);
    private long millis;

    /** Whether a probe can show that the cause is gone; otherwise only a job can. */
    private boolean probeDecides;

    Pause(EventLoop loop, JobHandler handler, WorkStatus status, Runnable onEnd) {
        this.loop = loop;
        this.handler = handler;
        this.status = status;
        this.onEnd = onEnd;
    }

    boolean isOn() {
        return !ended.isDone();
    }

    /** Completes when jobs may start again; any thread. */
    CompletableFuture<Boolean> ended() {
        return ended;
    }

    /** For a handler that no job has reached. */
    void beginUnreachable(String cause) {
        begin(cause, 0);
        probeDecides = true;
    }

    void begin(String cause, long minimumMillis) {
        probeDecides = false;
        report(cause);
        if (!isOn()) {
            ended = new CompletableFuture<>();
            scheduleProbe(minimumMillis);
        }
    }

    /**
     * A job has had a result of its own.
     *
     * @param afterPause whether it started after the latest pause began
     */
    void handlerWorks(boolean afterPause) {
        if (!isOn() && (afterPause || status.pauseCause == null)) {
            millis = 0;
            resume();
        }
    }

    private void report(String cause) {
        String before = status.pauseCause;
        status.pauseCause = cause;
        // Causes quote the bodies of answers, which can differ each time.
        if (!cause.equals(before) && !(isOn() && before != null)) {
            status.log("paused: " + cause);
        }
    }

    private void resume() {
        if (status.pauseCause != null) {
            status.pauseCause = null;
            status.log("resumed");
        }
    }

    private void scheduleProbe(long minimumMillis) {
        millis = Math.clamp(2 * millis, FIRST_MILLIS, MAX_MILLIS);
        loop.schedule(
                () ->
                        CompletableFuture.supplyAsync(this::probe, Thread::startVirtualThread)
                                .exceptionally(Throwable::toString)
                                .thenAcceptAsync(this::probed, loop),
                Math.max(millis, minimumMillis),
                MILLISECONDS);
    }

    private @Nullable String probe() {
        try {
            return handler.probe(loop);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "the probe was interrupted";
        }
    }

    private void probed(@Nullable String problem) {
        if (problem != null) {
            if (!problem.equals(status.pauseCause)) {
                status.pauseCause = problem;
                status.log("paused: " + problem);
            }
            scheduleProbe(0);
            return;
        }
        if (probeDecides) {
            resume();
        }
        ended.complete(true);
        onEnd.run();
    }
}
