package io.rotamq.runner;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The runner's counters and log. The event loop writes the counters; any thread reads them. */
final class WorkStatus {
    final AtomicLong done = new AtomicLong();
    final AtomicLong retried = new AtomicLong();
    final AtomicLong dead = new AtomicLong();
    final AtomicLong abandoned = new AtomicLong();
    final AtomicLong returned = new AtomicLong();
    final AtomicLong failedReplies = new AtomicLong();
    final AtomicLong timeouts = new AtomicLong();
    final AtomicLong refusedSettlements = new AtomicLong();
    final AtomicLong connectionsLost = new AtomicLong();
    final AtomicLong runs = new AtomicLong();
    final AtomicLong runNanos = new AtomicLong();
    final AtomicLong batches = new AtomicLong();
    final AtomicLong batchJobs = new AtomicLong();
    final AtomicLong splits = new AtomicLong();

    volatile int running;
    volatile int waiting;
    volatile boolean subscribed;
    volatile boolean explicit;
    volatile boolean draining;
    volatile @Nullable String pauseCause;

    private final Consumer<String> log;
    private String lastCounts = "";
    private long lastDone;

    WorkStatus(Consumer<String> log) {
        this.log = log;
    }

    void log(String line) {
        log.accept(line);
    }

    /** Why the runner takes no jobs; null if it does. */
    @Nullable String problem() {
        String cause = pauseCause;
        if (draining) {
            return "stopping";
        }
        if (cause != null) {
            return "paused: " + cause;
        }
        return subscribed ? null : "not connected";
    }

    String totals() {
        return "%s done, %s retried, %s dead, %s abandoned"
                .formatted(done, retried, dead, abandoned);
    }

    /** Prints the status line, unless the runner is idle and the line would repeat the last. */
    void report(Duration interval) {
        String counts = running + " running, " + waiting + " waiting, " + totals();
        String problem = problem();
        if (running > 0 || problem != null || !counts.equals(lastCounts)) {
            long rate = Math.round((done.get() - lastDone) * 1e9 / interval.toNanos());
            log(counts + "; " + (problem == null ? rate + " jobs/s" : problem));
        }
        lastCounts = counts;
        lastDone = done.get();
    }
}
