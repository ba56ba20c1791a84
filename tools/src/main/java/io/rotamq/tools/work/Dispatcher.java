package io.rotamq.tools.work;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.channel.EventLoop;
import io.rotamq.tools.work.handler.Execution;
import io.rotamq.tools.work.handler.JobHandler;
import io.rotamq.tools.work.handler.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs deliveries concurrently and in order per key, stops those that take too long, and pauses
 * while the handler is unavailable. It outlives connections, so that a job that is still running
 * keeps its key from its own redelivery. Used on the event loop only.
 */
final class Dispatcher {
    private static final long FIRST_PAUSE_MILLIS = 250;
    private static final long MAX_PAUSE_MILLIS = 10_000;
    private static final long MAX_BACK_OFF_SECONDS = 60;
    private static final int MAX_REFUSALS = 3;

    /** A signal to the process group can end a command before the runner has noticed its own. */
    private static final long SIGNAL_GRACE_MILLIS = 1_000;

    private final EventLoop loop;
    private final JobHandler handler;
    private final WorkSettings.Jobs settings;
    private final WorkStatus status;

    /** The first delivery of each key is ready, running or waiting for a retry. */
    private final Map<Object, Deque<Delivery>> byKey = new HashMap<>();

    private final SequencedSet<Delivery> ready = new LinkedHashSet<>();
    private final Map<Delivery, Run> running = new HashMap<>();
    private int held;
    private boolean paused;
    private boolean stopped;
    private long pauseMillis;
    private long runsStarted;
    private long latestSuccessfulRun;
    private Runnable onProgress = () -> {};

    private final class Run {
        final long started = System.nanoTime();
        final long number = ++runsStarted;
        final boolean afterPause = status.pauseCause != null;
        final Execution execution;
        @Nullable Future<?> deadline;
        boolean timedOut;

        Run(Delivery delivery) {
            execution = handler.start(delivery.job(), loop);
        }
    }

    Dispatcher(EventLoop loop, JobHandler handler, WorkSettings.Jobs settings, WorkStatus status) {
        this.loop = loop;
        this.handler = handler;
        this.settings = settings;
        this.status = status;
    }

    /** Sets what to call after each run. */
    void onProgress(Runnable action) {
        onProgress = action;
    }

    void submit(Delivery delivery) {
        Deque<Delivery> queue = byKey.computeIfAbsent(delivery.key, _ -> new ArrayDeque<>(2));
        queue.add(delivery);
        held++;
        if (queue.size() == 1) {
            ready.add(delivery);
        }
        startJobs();
    }

    /**
     * Gives up deliveries that the broker hands out again. A running one is stopped if the handler
     * can do that; otherwise it keeps its key until it ends.
     */
    void abandon(Collection<Delivery> deliveries) {
        for (Delivery delivery : deliveries) {
            if (delivery.abandoned) {
                continue;
            }
            delivery.abandoned = true;
            status.abandoned.incrementAndGet();
            Run run = running.get(delivery);
            if (run == null) {
                release(delivery);
            } else if (handler.canStopJobs()) {
                run.execution.stop().run();
            }
        }
        startJobs();
    }

    /** Gives up all deliveries, and stops waiting for any. */
    void abandonAll() {
        stopped = true;
        abandon(byKey.values().stream().flatMap(Deque::stream).toList());
        running.values().forEach(run -> run.execution.stop().run());
    }

    /** Deliveries that are running or waiting. */
    int held() {
        return held;
    }

    private void startJobs() {
        for (Iterator<Delivery> next = ready.iterator();
                !paused
                        && !stopped
                        && running.size() < settings.concurrency()
                        && next.hasNext(); ) {
            Delivery delivery = next.next();
            // The broker takes these back, which is quicker than finishing them.
            if (!status.draining || delivery.settleTopic == null) {
                next.remove();
                start(delivery);
            }
        }
        status.running = running.size();
        status.waiting = held - running.size();
    }

    /** Whether a drain is over: what is left goes back to the broker. */
    boolean isDrained() {
        return running.isEmpty()
                && (stopped
                        || byKey.values().stream()
                                .allMatch(queue -> queue.element().settleTopic != null));
    }

    private void start(Delivery delivery) {
        Run run = new Run(delivery);
        running.put(delivery, run);
        if (settings.timeout().isPositive()) {
            run.deadline =
                    loop.schedule(
                            () -> {
                                run.timedOut = true;
                                run.execution.stop().run();
                            },
                            settings.timeout().toNanos(),
                            TimeUnit.NANOSECONDS);
        }
        run.execution
                .outcome()
                .whenCompleteAsync(
                        // A failure of the handler must not leave the job holding its key for ever.
                        (outcome, failure) ->
                                returned(
                                        delivery,
                                        run,
                                        failure == null
                                                ? outcome
                                                : new Outcome.Retry(failure.toString(), null)),
                        loop);
    }

    private void returned(Delivery delivery, Run run, Outcome outcome) {
        if (run.deadline != null) {
            run.deadline.cancel(false);
        }
        if (isSignalled(run, outcome) && !status.draining) {
            loop.schedule(
                    () -> finished(delivery, run, outcome), SIGNAL_GRACE_MILLIS, MILLISECONDS);
        } else {
            finished(delivery, run, outcome);
        }
    }

    private static boolean isSignalled(Run run, Outcome outcome) {
        return !run.timedOut && outcome instanceof Outcome.Retry retry && retry.signalled();
    }

    private void finished(Delivery delivery, Run run, Outcome outcome) {
        running.remove(delivery);
        if (delivery.abandoned) {
            release(delivery);
        } else if (outcome instanceof Outcome.Unavailable(String cause)) {
            unavailable(delivery, cause);
        } else if (status.draining && isSignalled(run, outcome)) {
            // It waits again: a durable group takes it back, and otherwise the drain finishes it.
            status.log("interrupted " + delivery + "; the attempt does not count");
            retryLater(delivery, Duration.ZERO);
        } else {
            status.runs.incrementAndGet();
            status.runNanos.addAndGet(System.nanoTime() - run.started);
            if (run.afterPause && !paused && status.pauseCause != null) {
                status.pauseCause = null;
                pauseMillis = 0;
                status.log("resumed");
            }
            if (outcome instanceof Outcome.Done) {
                latestSuccessfulRun = Math.max(latestSuccessfulRun, run.number);
            }
            end(delivery, run.timedOut && outcome instanceof Outcome.Retry ? timedOut() : outcome);
        }
        startJobs();
        onProgress.run();
    }

    private Outcome timedOut() {
        status.timeouts.incrementAndGet();
        return new Outcome.Retry("it ran for longer than --timeout", null);
    }

    private void end(Delivery delivery, Outcome outcome) {
        if (outcome instanceof Outcome.Retry(String cause, Duration delay, _)) {
            if (delivery.settleTopic == null && ++delivery.failures == settings.maxAttempts()) {
                end(delivery, new Outcome.Dead(cause + ", in attempt " + delivery.failures));
                return;
            }
            status.retried.incrementAndGet();
            status.log("retry " + delivery + ": " + cause);
            if (delivery.settleTopic == null) {
                retryLater(delivery, delay);
                return;
            }
        } else if (outcome instanceof Outcome.Dead(String cause)) {
            status.dead.incrementAndGet();
            status.log("dead " + delivery + ": " + cause);
        } else {
            status.done.incrementAndGet();
        }
        release(delivery);
        delivery.onEnd.accept(delivery, outcome);
    }

    private void retryLater(Delivery delivery, @Nullable Duration delay) {
        long backOff =
                1000 * Math.min(MAX_BACK_OFF_SECONDS, 1L << Math.min(delivery.failures - 1, 30));
        loop.schedule(
                () -> {
                    if (!delivery.abandoned) {
                        ready.add(delivery);
                        startJobs();
                    }
                },
                delay == null ? backOff : Math.max(delay.toMillis(), FIRST_PAUSE_MILLIS),
                MILLISECONDS);
    }

    private void unavailable(Delivery delivery, String cause) {
        // An endpoint that is shutting down still finishes older runs, so those prove nothing.
        delivery.refusals += latestSuccessfulRun > delivery.runsAtLastRefusal ? 1 : 0;
        delivery.runsAtLastRefusal = runsStarted;
        if (delivery.refusals >= MAX_REFUSALS) {
            // Other jobs keep succeeding, so this one is at fault and must not keep pausing them.
            delivery.refusals = 0;
            end(delivery, new Outcome.Retry(cause, null));
            return;
        }
        ready.add(delivery);
        if (!cause.equals(status.pauseCause)) {
            status.pauseCause = cause;
            status.log("paused: " + cause);
        }
        if (!paused) {
            paused = true;
            pauseMillis = Math.clamp(2 * pauseMillis, FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
            loop.schedule(
                    () -> {
                        paused = false;
                        startJobs();
                    },
                    pauseMillis,
                    MILLISECONDS);
        }
    }

    private void release(Delivery delivery) {
        Deque<Delivery> queue = Objects.requireNonNull(byKey.get(delivery.key));
        boolean wasFirst = delivery.equals(queue.element());
        queue.remove(delivery);
        ready.remove(delivery);
        held--;
        if (queue.isEmpty()) {
            byKey.remove(delivery.key);
        } else if (wasFirst) {
            ready.add(queue.element());
        }
    }
}
