package io.rotamq.runner.lease;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.function.BiConsumer;

/** The results that a crash of the broker could still lose, in their order. Not thread-safe. */
final class UnsavedResults {
    private Deque<Entry> entries = new ArrayDeque<>();

    /**
     * @param heartbeat the number of the first one that follows its publish
     */
    private record Entry(String job, Result result, long heartbeat) {}

    void add(String job, Result result, long nextHeartbeat) {
        entries.add(new Entry(job, result, nextHeartbeat));
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Empties it, for a new connection on which they are to be reported again. */
    void drainTo(BiConsumer<String, Result> report) {
        Deque<Entry> all = entries;
        entries = new ArrayDeque<>();
        all.forEach(each -> report.accept(each.job(), each.result()));
    }

    void saved(long heartbeat, Set<String> except) {
        entries.removeIf(each -> each.heartbeat() <= heartbeat && !except.contains(each.job()));
    }
}
