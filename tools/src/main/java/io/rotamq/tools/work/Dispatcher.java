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
    private static final long MAX_BACK_OFF_SECONDS = 60;

    /** The most that an endpoint's Retry-After lengthens a pause to. */
    private static final long MAX_REQUESTED_PAUSE_MILLIS = 60_000;

    /** How long after an ambiguous failure another job may come to be compared with it. */
    private static final long COMPARISON_MILLIS = 200;

    /**
     * A supervisor that signals all processes can end a command before the runner has noticed its
     * own.
     */
    private static final long SIGNAL_GRACE_MILLIS = 1_000;

    private final EventLoop loop;
    private final JobHandler handler;
    private final WorkSettings.Jobs settings;
    private final WorkStatus status;
    private final Suspects suspects = new Suspects(System::nanoTime);
    final Pause pause;

    /** The first delivery of each key is ready, running or waiting for a retry. */
    private final Map<Object, Deque<Delivery>> byKey = new HashMap<>();

    private final SequencedSet<Delivery> ready = new LinkedHashSet<>();
    private final Map<Delivery, Run> running = new HashMap<>();
    private int held;
    private boolean stopped;
    private boolean leaving;
    private Runnable onProgress = () -> {};

    private final class Run {
        final long started = System.nanoTime();
        final long number = suspects.nextRun();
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
        pause = new Pause(loop, handler, status, this::pauseEnded);
    }

    /** Sets what to call after each run, and when a pause begins. */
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
            if (delivery.released) {
                continue;
            }
            delivery.released = true;
            (leaving ? status.returned : status.abandoned).incrementAndGet();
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

    /** Set while a paused runner leaves the broker, so that it starts no job that goes back. */
    void leaving(boolean now) {
        leaving = now;
    }

    /** Deliveries that are running or waiting. */
    int held() {
        return held;
    }

    private void pauseEnded() {
        suspects.beginRound();
        startJobs();
    }

    private void startJobs() {
        for (Iterator<Delivery> next = ready.iterator();
                !pause.isOn()
                        && !stopped
                        && running.size() < settings.concurrency()
                        && next.hasNext(); ) {
            Delivery delivery = next.next();
            if (!(status.draining || leaving) || !delivery.goesBackAtStop()) {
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
                        || byKey.values().stream().allMatch(queue -> goesBack(queue.element())));
    }

    private boolean goesBack(Delivery delivery) {
        return delivery.goesBackAtStop() || pause.isOn() && delivery.isKeptByBroker();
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
        if (delivery.released) {
            release(delivery);
        } else if (outcome instanceof Outcome.Unavailable(String cause)) {
            ready.add(delivery);
            pause.beginUnreachable(cause);
        } else if (outcome instanceof Outcome.Ambiguous failure) {
            if (suspects.failed(delivery.fingerprint(), run.number, failure)) {
                judged(delivery, run, failure.ifJobsFault());
            } else {
                setAside(delivery, failure);
            }
        } else if (status.draining && isSignalled(run, outcome)) {
            // It waits again: the broker takes it back, and otherwise the drain finishes it.
            status.log("interrupted " + delivery + "; the attempt does not count");
            retryLater(delivery, Duration.ZERO);
        } else {
            judged(
                    delivery,
                    run,
                    run.timedOut && outcome instanceof Outcome.Retry ? timedOut() : outcome);
        }
        startJobs();
        onProgress.run();
    }

    /** The outcome is the job's own. */
    private void judged(Delivery delivery, Run run, Outcome outcome) {
        status.runs.incrementAndGet();
        status.runNanos.addAndGet(System.nanoTime() - run.started);
        if (run.afterPause || outcome instanceof Outcome.Done) {
            pause.handlerWorks(run.afterPause);
        }
        if (outcome instanceof Outcome.Done) {
            suspects.succeeded(run.number);
            if (!suspects.isEmpty()) {
                suspects.clear(delivery.fingerprint());
            }
        }
        end(delivery, outcome);
    }

    private Outcome timedOut() {
        status.timeouts.incrementAndGet();
        return new Outcome.Retry("it ran for longer than --timeout", null);
    }

    private void end(Delivery delivery, Outcome outcome) {
        if (outcome instanceof Outcome.Retry(String cause, Duration delay, _)) {
            if (!delivery.isRetriedByBroker() && delivery.isLastAttempt()) {
                end(delivery, new Outcome.Dead(cause + ", in attempt " + delivery.attempt()));
                return;
            }
            status.retried.incrementAndGet();
            status.log("retry " + delivery + ": " + cause);
            if (!delivery.isRetriedByBroker()) {
                delivery.failures++;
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
        delivery.owner.ended(delivery, outcome);
    }

    private void retryLater(Delivery delivery, @Nullable Duration delay) {
        long backOff =
                1000 * Math.min(MAX_BACK_OFF_SECONDS, 1L << Math.min(delivery.failures - 1, 30));
        loop.schedule(
                () -> {
                    if (!delivery.released) {
                        ready.add(delivery);
                        startJobs();
                    }
                },
                delay == null ? backOff : Math.max(delay.toMillis(), Pause.FIRST_MILLIS),
                MILLISECONDS);
    }

    /** Lets other jobs show who is at fault, and pauses if they fail too or none comes. */
    private void setAside(Delivery delivery, Outcome.Ambiguous failure) {
        long requested =
                failure.ifJobsFault() instanceof Outcome.Retry(_, Duration asked, _)
                                && asked != null
                        ? asked.toMillis()
                        : 0;
        int doublings = Math.min(suspects.failures(delivery.fingerprint()) - 1, 10);
        long backOff = Math.min(Pause.FIRST_MILLIS << doublings, Pause.MAX_MILLIS);
        Duration delay = Duration.ofMillis(Math.max(requested, backOff));
        if (delivery.canGoBack()) {
            status.returned.incrementAndGet();
            release(delivery);
            delivery.owner.handBack(delivery, delay);
        } else {
            retryLater(delivery, delay);
        }
        long minimumPause = Math.min(requested, MAX_REQUESTED_PAUSE_MILLIS);
        if (suspects.isRoundOver(failure)) {
            pause.begin(failure.cause(), minimumPause);
            return;
        }
        long runs = suspects.runsStarted();
        loop.schedule(
                () -> {
                    if (suspects.runsStarted() == runs && running.isEmpty() && !pause.isOn()) {
                        pause.begin(failure.cause(), minimumPause);
                        onProgress.run();
                    }
                },
                COMPARISON_MILLIS,
                MILLISECONDS);
    }

    private void release(Delivery delivery) {
        delivery.released = true;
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
