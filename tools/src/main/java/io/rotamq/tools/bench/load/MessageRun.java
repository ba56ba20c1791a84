package io.rotamq.tools.bench.load;

import io.rotamq.tools.bench.report.Cost;
import io.rotamq.tools.bench.report.Counts;
import io.rotamq.tools.bench.report.GroupResult;
import io.rotamq.tools.bench.report.Interval;
import io.rotamq.tools.bench.report.Latency;
import io.rotamq.tools.bench.report.MessageResult;
import io.rotamq.tools.bench.report.Throughput;
import io.rotamq.tools.client.Endpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Runs a workload once: connects, publishes, drains, removes its sessions and reports. */
public final class MessageRun implements AutoCloseable {
    /** Lets subscriptions reach other nodes before the run, and late duplicates arrive after it. */
    private static final Duration SETTLE = Duration.ofMillis(200);

    private final Workload workload;
    private final ClientSettings settings;
    private final RunListener listener;
    private final LoadLoops loops;
    private final Timeline timeline;
    private final List<Publisher> publishers = new ArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final List<GroupTracker> trackers = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private long progress;
    private long progressAt;

    /** The start is the end of the warm-up, or when subscribers began to connect to a backlog. */
    private record Measurement(long start, Throughput throughput, Cost cost) {}

    public MessageRun(Workload workload, ClientSettings settings, RunListener listener) {
        this.workload = workload;
        this.settings = settings;
        this.listener = listener;
        loops = new LoadLoops(settings);
        timeline = new Timeline(loops, listener, Interval::describeMessages);
    }

    /**
     * Runs the workload.
     *
     * @param pids the broker's processes, if they are local
     * @param drainLimit the longest wait for outstanding messages
     * @throws IOException if a client cannot connect or subscribe
     */
    public MessageResult run(List<Long> pids, Duration drainLimit) throws IOException {
        createClients();
        Measurement measurement;
        boolean backlog = workload.subscribers().backlog();
        try {
            timeline.connect(
                    subscribers,
                    each ->
                            backlog
                                    ? each.join().thenCompose(_ -> each.disconnect())
                                    : each.join());
            timeline.connect(publishers, each -> each.connect(false));
            timeline.await(SETTLE, _ -> false);
            measurement = measure(pids, drainLimit);
            LockSupport.parkNanos(SETTLE.toNanos());
        } finally {
            cleanUp();
        }
        Counts counts = counts();
        warnings.addAll(loops.collect(loop -> loop.warnings));
        warnIfRateWasNotReached(measurement.throughput());
        warnIfOrderWasNotTested(counts);
        List<GroupResult> groups =
                trackers.stream()
                        .flatMap(tracker -> tracker.result(measurement.start(), backlog).stream())
                        .toList();
        return new MessageResult(
                measurement.throughput(),
                timeline.latency(),
                Latency.of(loops.take(loop -> loop.ackLatency)),
                counts,
                groups,
                measurement.cost(),
                errors(counts, groups),
                warnings,
                timeline.intervals());
    }

    @Override
    public void close() {
        loops.close();
    }

    private void warnIfRateWasNotReached(Throughput throughput) {
        double tolerance = 0.05;
        if (workload.publishers().arrivals() instanceof Arrivals.Random) {
            // Four standard deviations of one publisher's rate.
            tolerance += 4 * Math.sqrt(publishers.size() / (throughput.published() + 1.0));
        }
        if (throughput.publishedPerSecond() < (1 - tolerance) * workload.traffic().rate()) {
            warnings.add("the requested rate was not reached");
        }
    }

    /** A few overlaps, as in a stall at the start, are too few for an overtaking to be likely. */
    private void warnIfOrderWasNotTested(Counts counts) {
        long overlapping = trackers.stream().mapToLong(GroupTracker::overlapping).sum();
        long ordered = workload.groups().stream().filter(Workload.Group::ordered).count();
        long delivered = counts.delivered() * ordered / trackers.size();
        if (ordered > 0 && orderViolations() == 0 && overlapping < Math.max(20, delivered / 100)) {
            warnings.add(
                    "this load could not show reordering: only %d of %d messages were sent while an earlier one of their key was unfinished; raise --rate or lower --keys"
                            .formatted(overlapping, delivered));
        }
    }

    private long orderViolations() {
        return trackers.stream().mapToLong(GroupTracker::orderViolations).sum();
    }

    private void createClients() {
        int runId = ThreadLocalRandom.current().nextInt();
        List<Endpoint> nodes = workload.subscribers().nodes();
        for (Workload.Group group : workload.groups()) {
            LoadLoop loop = loops.next();
            GroupTracker tracker = new GroupTracker(runId, workload, group, loop.counters);
            trackers.add(tracker);
            for (int member = 0; member < group.filters().size(); member++) {
                int i = subscribers.size();
                // Waits are comparable only if all groups have their workers on the same nodes.
                int node = workload.subscribers().jobs() == null ? i : member;
                subscribers.add(
                        new Subscriber(
                                loop,
                                nodes.get(node % nodes.size()),
                                i,
                                workload,
                                tracker,
                                member,
                                group.filters().get(member)));
            }
        }
        PublishEncoder encoder = new PublishEncoder(runId, workload, settings.mqtt5());
        nodes = workload.publishers().nodes();
        for (int i = 0; i < workload.publishers().count(); i++) {
            publishers.add(
                    new Publisher(loops.next(), nodes.get(i % nodes.size()), i, workload, encoder));
        }
    }

    private Measurement measure(List<Long> pids, Duration drainLimit) throws IOException {
        Traffic traffic = workload.traffic();
        if (traffic.warmup().isPositive()) {
            timeline.enter(Phase.WARMUP);
            startPublishers();
            awaitPublishers(traffic.warmup());
            loops.visit(loop -> loop.ackLatency.reset());
        }
        timeline.enter(Phase.MEASURING);
        CostMeter meter = new CostMeter(pids);
        Counters before = loops.totals();
        long start = System.nanoTime();
        if (traffic.warmup().isZero()) {
            startPublishers();
        }
        awaitPublishers(traffic.duration());
        publishers.forEach(each -> each.loop.executor.execute(each::stop));
        long publishNanos = awaitProgress(drainLimit, totals -> totals.unacknowledged == 0) - start;
        if (workload.subscribers().backlog() && !listener.stopRequested()) {
            loops.forEach(publishers, Publisher::disconnect);
            timeline.enter(Phase.RESUMING);
            start = System.nanoTime();
            timeline.connect(subscribers, Subscriber::join);
        }
        timeline.enter(Phase.DRAINING);
        long deliverNanos =
                awaitProgress(
                                drainLimit,
                                totals -> totals.delivered >= totals.accepted() * trackers.size())
                        - start;
        Counters after = loops.totals();
        long published = after.accepted() - before.accepted();
        long delivered = after.delivered - before.delivered;
        Cost cost = meter.per(delivered);
        timeline.enter(Phase.MEASURED);
        return new Measurement(
                start,
                new Throughput(
                        published,
                        delivered,
                        published * 1e9 / publishNanos,
                        delivered * 1e9 / deliverNanos),
                cost);
    }

    private void startPublishers() {
        long now = System.nanoTime();
        progressAt = now;
        publishers.forEach(each -> each.loop.executor.execute(() -> each.start(now)));
    }

    private void awaitPublishers(Duration limit) {
        timeline.await(
                limit,
                totals -> {
                    if (totals.unacknowledged == 0 && workload.traffic().rate() > 0) {
                        progressAt =
                                System.nanoTime(); // the gap between paced messages is no stall
                    }
                    return totals.finishedPublishers == publishers.size() || isStalled(totals);
                });
    }

    /** Waits for the condition while the broker makes progress, and returns when it last did. */
    private long awaitProgress(Duration limit, Predicate<Counters> condition) {
        progressAt = System.nanoTime();
        timeline.await(limit, totals -> isStalled(totals) || condition.test(totals));
        return progressAt;
    }

    private boolean isStalled(Counters totals) {
        long now = System.nanoTime();
        long count = totals.accepted() + totals.refused + totals.delivered;
        // The broker may have nothing to do until a long job ends.
        if (count != progress || totals.runningJobs > 0 && totals.unacknowledged == 0) {
            progress = count;
            progressAt = now;
        }
        return now - progressAt > settings.timeout().toNanos();
    }

    private void cleanUp() throws IOException {
        loops.forEach(publishers, Publisher::disconnect);
        loops.forEach(subscribers, Subscriber::disconnect);
        try {
            loops.forEach(subscribers, Subscriber::removeSession);
        } catch (IOException e) {
            warnings.add(
                    "could not remove the sessions "
                            + settings.clientPrefix()
                            + "*: "
                            + e.getMessage());
        }
    }

    /** Reads the clients' state, which no longer changes once they are disconnected. */
    private Counts counts() {
        Counters totals = loops.totals();
        long missing = 0;
        for (int i = 0; i < publishers.size(); i++) {
            BitSet accepted = publishers.get(i).accepted();
            for (GroupTracker tracker : trackers) {
                missing += tracker.missing(i, accepted);
            }
        }
        LongSummaryStatistics received =
                subscribers.stream().mapToLong(Subscriber::received).summaryStatistics();
        return new Counts(
                totals.published,
                totals.refused,
                totals.unacknowledged,
                totals.delivered,
                missing,
                totals.duplicates,
                totals.outOfOrder,
                totals.foreign,
                received.getMin(),
                received.getMax());
    }

    private List<String> errors(Counts counts, List<GroupResult> groups) {
        List<String> errors = new ArrayList<>(loops.collect(loop -> loop.errors));
        if (listener.stopRequested()) {
            errors.add("interrupted; messages still in transit count as missing");
        }
        errors.addAll(counts.violations(workload.traffic().qos(), orderViolations()));
        long early = groups.stream().mapToLong(GroupResult::startedEarly).sum();
        if (early > 0) {
            errors.add("started before their key's previous job had ended: " + early);
        }
        return errors;
    }
}
