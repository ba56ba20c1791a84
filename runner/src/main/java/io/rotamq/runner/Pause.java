package io.rotamq.runner;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.channel.EventLoop;
import io.rotamq.runner.handler.JobHandler;
import io.rotamq.worker.event.Printable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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
    private final Consumer<String> onMisconfigured;

    private volatile CompletableFuture<Boolean> ended = CompletableFuture.completedFuture(true);
    private long millis;

    /** Whether a probe can show that the cause is gone; otherwise only a job can. */
    private boolean probeDecides;

    /** What jobs have run into since one last had a result; null for nothing. */
    private @Nullable String unreachable;

    Pause(
            EventLoop loop,
            JobHandler handler,
            WorkStatus status,
            Runnable onEnd,
            Consumer<String> onMisconfigured) {
        this.onMisconfigured = onMisconfigured;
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

    /** Keeps the first jobs from starting until a probe has succeeded. */
    void beginWithProbe() {
        ended = new CompletableFuture<>();
        probeDecides = true;
        startProbe();
    }

    /** For a handler that no job has reached. */
    void beginUnreachable(String cause) {
        // A probe that has missed the cause, as that of a missing right to write, will do so again.
        boolean decides = isOn() ? probeDecides : !cause.equals(unreachable);
        unreachable = cause;
        begin(cause, 0);
        probeDecides = decides;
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
            unreachable = null;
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
        loop.schedule(this::startProbe, Math.max(millis, minimumMillis), MILLISECONDS);
    }

    private void startProbe() {
        CompletableFuture.supplyAsync(this::probe, Thread::startVirtualThread)
                .whenCompleteAsync(
                        (problem, failure) -> {
                            if (failure == null) {
                                probed(problem);
                            } else if (failure.getCause()
                                    instanceof IllegalArgumentException wrong) {
                                onMisconfigured.accept(String.valueOf(wrong.getMessage()));
                            } else {
                                probed(Printable.withCauses(failure));
                            }
                        },
                        loop);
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
            if (unreachable != null) {
                unreachable = null;
                probeDecides = true; // this probe sees the cause
            }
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
