package io.rotamq.worker;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A worker's thread pools. Anything that escapes a task ends the worker. */
final class WorkerThreads implements Scheduler {
    private final Consumer<Throwable> fatal;
    private final ExecutorService preparers;
    private final ExecutorService committers;
    private final ScheduledExecutorService timers;

    WorkerThreads(int prepareThreads, int commitThreads, Consumer<Throwable> fatal) {
        this.fatal = fatal;
        preparers = pool("prepare", prepareThreads);
        committers = pool("commit", commitThreads);
        // A sweep and an abort can block; neither may delay retries or extensions.
        timers =
                new ScheduledThreadPoolExecutor(
                        3, named("timer"), new ThreadPoolExecutor.DiscardPolicy());
    }

    private static ExecutorService pool(String role, int size) {
        return new ThreadPoolExecutor(
                size,
                size,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                named(role),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    private static ThreadFactory named(String role) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            Thread thread =
                    new Thread(task, "rotamq-worker-" + role + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public void prepare(Runnable task) {
        preparers.execute(guarded(task));
    }

    @Override
    public void commit(Runnable task) {
        committers.execute(guarded(task));
    }

    @Override
    public void later(long millis, Runnable task) {
        timers.schedule(guarded(task), millis, TimeUnit.MILLISECONDS);
    }

    void repeat(long millis, Runnable task) {
        timers.scheduleWithFixedDelay(guarded(task), 0, millis, TimeUnit.MILLISECONDS);
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                fatal.accept(e);
            }
        };
    }

    /** Drops queued tasks and interrupts running ones. */
    void shutdown() {
        // Not interrupted: a reconciler that fails stops its device.
        timers.shutdown();
        preparers.shutdownNow();
        committers.shutdownNow();
    }
}
