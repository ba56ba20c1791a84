package io.rotamq.bench.table.slow;

import com.sun.net.httpserver.Headers;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.process.HttpEndpoint;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two processes of {@code rotamq work --http} with a backlog, and the endpoint that they call. */
final class Pool implements AutoCloseable {
    static final Duration SHORT_JOB = Duration.ofMillis(100);

    private static final String SHARE = "work";
    private static final int CONCURRENCY = 8;
    private static final int BACKLOG = 10_000;

    private final Harness harness;
    private final Site site;
    private final Duration jobTime;
    private final HttpEndpoint endpoint;
    private final List<Child> runners = new ArrayList<>();
    private final CountDownLatch finishing = new CountDownLatch(1);
    private final Set<String> jobs = new HashSet<>();
    private final List<Long> starts = new ArrayList<>();

    /** Declares the group and publishes its backlog. */
    Pool(Harness harness, Site site, Duration jobTime) throws IOException {
        this.harness = harness;
        this.site = site;
        this.jobTime = jobTime;
        site.addGroup(SHARE);
        harness.run(
                site.cluster(),
                "share --publishers 10 --topics 1000 --topic-prefix %s --messages %d"
                        .formatted(Site.TOPICS, harness.scaled(BACKLOG)),
                Harness.SILENT);
        endpoint = HttpEndpoint.start(this::run);
    }

    /** Starts a runner at each of these nodes, which goes on to the others if it must. */
    void startAt(List<Node> nodes) throws IOException {
        for (Node node : nodes) {
            String brokers =
                    Stream.concat(Stream.of(node), site.others(node).stream())
                            .map(each -> each.address().toString())
                            .collect(Collectors.joining(","));
            runners.add(
                    harness.spawn(
                            "runner-" + node.name(),
                            harness.build()
                                    .launcher()
                                    .withJavaOptions(List.of("-XX:TieredStopAtLevel=1"))
                                    .command(
                                            "work",
                                            "--group=" + SHARE,
                                            "--broker=" + brokers,
                                            "--concurrency=" + CONCURRENCY,
                                            "--http=" + endpoint.url())));
        }
        for (Child runner : runners) {
            runner.await("the first jobs", () -> started() >= CONCURRENCY * runners.size());
        }
    }

    /** The longest part of this time in which no job started. */
    synchronized double longestIdleSeconds(long from, long to) {
        long longest = 0;
        long previous = from;
        for (long start : starts) {
            if (start - from > 0 && start - to < 0) {
                longest = Math.max(longest, start - previous);
                previous = start;
            }
        }
        return Math.max(longest, to - previous) / 1e9;
    }

    /**
     * Lets all remaining jobs end at once, since a job that went back to the group shows only when
     * it runs again. Returns the runs that were repeats.
     */
    int finish() {
        harness.progress("finishing the backlog");
        finishing.countDown();
        Wait.until(
                "the backlog to end",
                Wait.LIMIT.multipliedBy(2),
                Duration.ofMillis(250),
                () -> site.lagOf(SHARE) == 0);
        synchronized (this) {
            return starts.size() - jobs.size();
        }
    }

    @Override
    public void close() {
        runners.forEach(Child::kill);
        finishing.countDown();
        endpoint.close();
    }

    private synchronized int started() {
        return starts.size();
    }

    private void run(Headers job) {
        synchronized (this) {
            starts.add(System.nanoTime());
            jobs.add(Objects.requireNonNull(job.getFirst("Job-Id")));
        }
        try {
            var _ = finishing.await(jobTime.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
