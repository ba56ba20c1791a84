package io.rotamq.core.job.retry;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds one connection's jobs back as their {@link Suspicion} requires. They have their credit
 * already, so no dispatcher needs to know, on this node or another. Owned by the session's shard.
 */
public final class SuspectQueue<T> {
    private final Jobs<T> jobs;
    private final Deque<Held<T>> held = new ArrayDeque<>(0);

    /** The suspect that was started last; it may have ended. */
    private @Nullable Held<T> latest;

    /** The jobs of the connection. */
    public interface Jobs<T> {
        void start(T job);

        /** Whether it has been started and has not ended. */
        boolean isRunning(T job);

        boolean isAnyRunning();
    }

    private record Held<T>(T job, Suspicion suspicion) {}

    public SuspectQueue(Jobs<T> jobs) {
        this.jobs = jobs;
    }

    /** Whether a job that is no suspect needs no {@link #offer}. */
    public boolean isIdle() {
        return held.isEmpty() && runningSuspect() == null;
    }

    /**
     * Starts a job now, or in a later {@link #advance}.
     *
     * @param mayOvertake whether its group lets it pass jobs that were sent to the worker earlier
     */
    public void offer(T job, Suspicion suspicion, boolean mayOvertake) {
        Held<T> next = new Held<>(job, suspicion);
        Held<T> first = held.peek();
        boolean isNext =
                first == null
                        || (mayOvertake
                                && suspicion == Suspicion.NONE
                                && first.suspicion() == Suspicion.SUSPECT);
        if (isNext && mayStart(suspicion)) {
            start(next);
        } else {
            held.add(next);
        }
    }

    /** Starts what may run now that a job has ended. */
    public void advance() {
        while (!held.isEmpty() && mayStart(held.element().suspicion())) {
            start(held.remove());
        }
    }

    public @Nullable T runningSuspect() {
        if (latest != null && !jobs.isRunning(latest.job())) {
            latest = null;
        }
        return latest == null ? null : latest.job();
    }

    /** Removes the jobs that have not been started, oldest first. */
    public List<T> removeAll() {
        List<T> all = held.stream().map(Held::job).toList();
        held.clear();
        return all;
    }

    private boolean mayStart(Suspicion suspicion) {
        Held<T> running = runningSuspect() == null ? null : latest;
        return switch (suspicion) {
            case NONE -> running == null || running.suspicion() == Suspicion.SUSPECT;
            case SUSPECT -> running == null;
            case LAST_ATTEMPT -> !jobs.isAnyRunning();
        };
    }

    private void start(Held<T> next) {
        if (next.suspicion() != Suspicion.NONE) {
            latest = next;
        }
        jobs.start(next.job());
    }
}
