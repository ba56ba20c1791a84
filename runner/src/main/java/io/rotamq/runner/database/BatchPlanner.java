package io.rotamq.runner.database;

import io.rotamq.runner.handler.Job;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Learns from past transactions how many jobs the next one can take, and which are likely to fail.
 * Thread-safe.
 */
final class BatchPlanner {
    /** Well within the 2 s for which another runner waits for a lock. */
    private static final long TARGET_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int GROWTH = 16;
    private static final int MAX_LIMIT = 1 << 20;
    private static final int CAPACITY = 4_096;

    /** So many transactions without a failure end the savepoints, and the suspicion of a key. */
    private static final int CAREFUL_TRANSACTIONS = 8;

    /** The keys that have failed, each with the jobs that it has succeeded with since. */
    private final SequencedMap<String, Integer> failingKeys = new LinkedHashMap<>();

    /** When each job first failed alone. Such a job stays alone, since its failure is costly. */
    private final SequencedMap<Object, Long> failedAlone = new LinkedHashMap<>();

    private int limit = GROWTH / 2;
    private int careful;

    /** The jobs for the next transaction. */
    synchronized List<Job> take(List<Job> batch) {
        int size = Math.min(batch.size(), limit);
        for (int i = 0; i < size && !failedAlone.isEmpty(); i++) {
            if (failedAlone.containsKey(identity(batch.get(i)))) {
                size = Math.max(1, i);
            }
        }
        return batch.subList(0, size);
    }

    synchronized boolean isCareful() {
        return careful > 0;
    }

    synchronized boolean isLikelyToFail(Job job) {
        return failingKeys.containsKey(key(job));
    }

    /** A trial has run to its end. */
    synchronized void ended(List<Job> jobs, Trial trial) {
        // A batch of repeats says nothing about the statement.
        if (trial.hasStarted()) {
            long fitting = jobs.size() * TARGET_NANOS / Math.max(1, trial.nanos());
            int most = Math.max(limit, Math.min(GROWTH * jobs.size(), MAX_LIMIT));
            limit = Math.clamp(fitting, 1, most);
        } else {
            limit = Math.max(limit, Math.min(2 * jobs.size(), MAX_LIMIT));
        }
        careful = trial.failures.isEmpty() ? Math.max(0, careful - 1) : CAREFUL_TRANSACTIONS;
        for (Job job : trial.succeeded) {
            failingKeys.computeIfPresent(key(job), (_, good) -> good < 2 ? good + 1 : null);
        }
        trial.failures.keySet().forEach(job -> remember(failingKeys, key(job), 0));
    }

    /** The transaction has committed. */
    synchronized void committed(List<Job> jobs) {
        if (jobs.size() == 1 && !failedAlone.isEmpty()) {
            failedAlone.remove(identity(jobs.getFirst()));
        }
    }

    /** A batch has failed in a way that is too costly to search. */
    synchronized void shrink() {
        limit = 1;
    }

    /** Notes a failure; the nanoseconds since the job first failed so, or null if it has not. */
    synchronized @Nullable Long failedAlone(Job job) {
        Long since = failedAlone.get(identity(job));
        if (since == null) {
            remember(failedAlone, identity(job), System.nanoTime());
        }
        return since == null ? null : System.nanoTime() - since;
    }

    static <K, V> void remember(SequencedMap<K, V> map, K key, V value) {
        map.putLast(key, value);
        if (map.size() > CAPACITY) {
            map.pollFirstEntry();
        }
    }

    static String key(Job job) {
        return Objects.requireNonNullElse(job.key(), job.topic());
    }

    static Object identity(Job job) {
        String id = job.id();
        return id != null ? id : Objects.hash(job.topic(), Arrays.hashCode(job.payload()));
    }
}
