package io.rotamq.runner.database;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Says that jobs were skipped as repeats: at once, and then at intervals. Thread-safe. */
final class RepeatLog {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Consumer<String> log;
    private long total;
    private long reported;
    private long due = System.nanoTime();

    RepeatLog(Consumer<String> log) {
        this.log = log;
    }

    /** Takes the repeats of one batch. */
    synchronized void add(int repeats) {
        total += repeats;
        if (total > reported && System.nanoTime() - due >= 0) {
            due = System.nanoTime() + INTERVAL_NANOS;
            flush();
        }
    }

    synchronized void flush() {
        if (total > reported) {
            reported = total;
            log.accept(
                    "skipped "
                            + total
                            + (total == 1 ? " job" : " jobs")
                            + " so far that the database's checkpoints have passed, as happens"
                            + " after a crash or a seek. To apply a replay again, give"
                            + " --checkpoint with a new name");
        }
    }
}
