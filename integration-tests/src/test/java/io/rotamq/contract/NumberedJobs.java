package io.rotamq.contract;

import static io.rotamq.contract.TestGroup.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.contract.ClientWorker.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Publishes jobs of the form "KEY NUMBER" to a group, and notes any that starts before its key's
 * previous job is done. Thread-safe.
 */
final class NumberedJobs {
    private final TestGroup group;
    private final Map<String, Integer> published = new HashMap<>();
    private final Map<String, Integer> done = new HashMap<>();
    private final List<String> started = new ArrayList<>();
    private final List<String> early = new ArrayList<>();

    NumberedJobs(TestGroup group) {
        this.group = group;
    }

    static String key(String job) {
        return job.substring(0, job.indexOf(' '));
    }

    static int number(String job) {
        return Integer.parseInt(job.substring(job.indexOf(' ') + 1));
    }

    /** So many further jobs of each key, interleaved. */
    void publish(List<String> keys, int each) {
        List<String> jobs = new ArrayList<>();
        synchronized (this) {
            for (int i = 0; i < each; i++) {
                keys.forEach(key -> jobs.add(key + " " + published.merge(key, 1, Integer::sum)));
            }
        }
        group.publish(jobs);
    }

    /** Starts so many workers that take one job at a time, spread over the nodes. */
    void startWorkers(int count, ClientWorker.Handler handler) {
        for (int i = 0; i < count; i++) {
            startWorker(i, 1, handler);
        }
    }

    void startWorker(int index, int concurrency, ClientWorker.Handler handler, String... filters) {
        group.start(new ClientWorker(group, index, concurrency, job -> run(job, handler), filters));
    }

    /** A job is noted as done before the broker hears of it. */
    Result run(String job, ClientWorker.Handler handler) throws InterruptedException {
        synchronized (this) {
            started.add(job);
            if (number(job) > done.getOrDefault(key(job), 0) + 1) {
                early.add(job);
            }
        }
        Result result = handler.run(job);
        if (result == Result.DONE) {
            synchronized (this) {
                done.merge(key(job), number(job), Math::max);
            }
        }
        return result;
    }

    /** Every attempt so far. */
    synchronized List<String> started() {
        return List.copyOf(started);
    }

    synchronized int done() {
        return done.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Waits for as long as jobs are being done, however slow the machine is. */
    void awaitDone(int count) {
        while (done() < count) {
            int before = done();
            await().alias("more than " + before + " of " + count + " jobs")
                    .until(() -> done() > before || before >= count);
        }
    }

    /** Waits until all that were published are done, and asserts their order. */
    void assertAllDoneInOrder() {
        awaitDone(published());
        group.awaitFinished();
        synchronized (this) {
            assertThat(early).as("jobs that started before their predecessor was done").isEmpty();
        }
    }

    private synchronized int published() {
        return published.values().stream().mapToInt(Integer::intValue).sum();
    }
}
