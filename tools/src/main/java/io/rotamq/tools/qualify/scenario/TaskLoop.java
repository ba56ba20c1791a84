package io.rotamq.tools.qualify.scenario;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a check's packet handlers and timers on the check's own thread while it waits, so that
 * checks read as sequential code and need no locks. Only {@link #post} and {@link #micros} are
 * thread-safe.
 */
final class TaskLoop {
    private record Timer(long dueMicros, Runnable task) {}

    private final long startNanos = System.nanoTime();
    private final BlockingQueue<Runnable> posted = new LinkedBlockingQueue<>();
    private final Queue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::dueMicros));

    long micros() {
        return (System.nanoTime() - startNanos) / 1000;
    }

    void post(Runnable task) {
        posted.add(task);
    }

    void schedule(Duration delay, Runnable task) {
        timers.add(new Timer(micros() + TimeUnit.MICROSECONDS.convert(delay), task));
    }

    void cancelTimers() {
        timers.clear();
    }

    /** Runs tasks until the condition holds; false if the limit passes first. */
    boolean runUntil(BooleanSupplier condition, Duration limit) {
        long deadline = micros() + TimeUnit.MICROSECONDS.convert(limit);
        while (!condition.getAsBoolean()) {
            Runnable task = next(deadline);
            if (task != null) {
                task.run();
            } else if (micros() >= deadline) {
                return false;
            }
        }
        return true;
    }

    private @Nullable Runnable next(long deadline) {
        Timer timer = timers.peek();
        if (timer != null && timer.dueMicros() <= micros()) {
            return timers.remove().task();
        }
        long until = timer == null ? deadline : Math.min(deadline, timer.dueMicros());
        try {
            return posted.poll(until - micros(), TimeUnit.MICROSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CheckEndedException.notRun("interrupted");
        }
    }
}
