package io.rotamq.testkit.process;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Polls for conditions in other processes. */
public final class Wait {
    /** Generous, because the machine may be busy. */
    public static final Duration LIMIT = Duration.ofMinutes(2);

    /** An IOException means that the condition does not hold yet. */
    public interface Condition {
        boolean holds() throws IOException;
    }

    private Wait() {}

    /** Returns the seconds waited, or throws IllegalStateException after {@link #LIMIT}. */
    public static double until(String what, Condition condition) {
        return until(what, LIMIT, Duration.ofMillis(20), condition);
    }

    /** Returns the seconds waited, or throws IllegalStateException after the limit. */
    public static double until(
            String what, Duration limit, Duration interval, Condition condition) {
        long start = System.nanoTime();
        IOException last = null;
        while (System.nanoTime() - start < limit.toNanos()) {
            try {
                if (condition.holds()) {
                    return secondsSince(start);
                }
            } catch (IOException e) {
                last = e;
            }
            pause(interval);
        }
        throw new IllegalStateException("waited " + limit.toSeconds() + " s for " + what, last);
    }

    public static void pause(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while waiting");
            }
            LockSupport.parkNanos(left);
        }
    }

    public static double secondsSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) / 1e9;
    }
}
