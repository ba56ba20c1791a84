package io.rotamq.server.monitoring.history;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Route;
import io.rotamq.core.Node;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.server.monitoring.history.GroupLoad.Name;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples this node on a thread of its own, and adds up the samples of all nodes. They are matched
 * by age, so the nodes' clocks need not agree.
 */
public final class HistoryRoutes implements ApiModule {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryRoutes.class);

    private static final Map<String, Duration> RANGES =
            Map.of(
                    "15m",
                    Duration.ofMinutes(15),
                    "1h",
                    Duration.ofHours(1),
                    "6h",
                    Duration.ofHours(6),
                    "24h",
                    Duration.ofHours(24));

    private final History fine = new History(Resolution.FINE);
    private final History coarse = new History(Resolution.COARSE);
    private final Node node;
    private final NodeQuery<Selection, Series> fineSeries;
    private final NodeQuery<Selection, Series> coarseSeries;
    private final NodeQuery<Boolean, Backlogs> backlogs;
    private final ScheduledExecutorService sampler =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofVirtual().name("rotamq-history").factory());

    /** When the newest reading was taken, in epoch milliseconds. */
    private volatile long sampled = System.currentTimeMillis();

    /** One group, or the totals. */
    record Selection(@Nullable Name group) {}

    record Series(List<@Nullable Point> points) {}

    record Backlog(Name group, List<Long> sizes) {}

    record Backlogs(List<Backlog> groups) {}

    record Samples(
            long time,
            long intervalSeconds,
            List<Map<String, Number>> samples,
            List<String> unreachable) {}

    record GrowingGroup(String share, String filter, long from, long to) {}

    record Growing(List<GrowingGroup> items, List<String> unreachable) {}

    public HistoryRoutes(Node node, Nodes nodes) {
        this.node = node;
        this.fineSeries =
                nodes.register(
                        "history", Selection.class, Series.class, each -> series(fine, each));
        this.coarseSeries =
                nodes.register(
                        "history-day", Selection.class, Series.class, each -> series(coarse, each));
        this.backlogs =
                nodes.register("growth", Boolean.class, Backlogs.class, _ -> localBacklogs());
        GroupLoad groups = new GroupLoad(node);
        var _ =
                sampler.scheduleAtFixedRate(
                        () -> sample(groups),
                        0,
                        Resolution.FINE.intervalMillis,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get("/api/v1/history", this::samples),
                Route.get("/api/v1/history/growing", _ -> growing()));
    }

    @Override
    public String openApi() {
        return "/openapi/history.yaml";
    }

    @Override
    public void close() {
        sampler.shutdown();
    }

    private void sample(GroupLoad groups) {
        try {
            History.Reading reading =
                    new History.Reading(
                            System.nanoTime(),
                            node.total(Counter.PUBLISHES_RECEIVED) + node.total(Counter.SUBMITTED),
                            node.total(Counter.PUBLISHES_SENT),
                            node.total(Counter.SHARED_REDISPATCHED),
                            Arrays.stream(DropReason.values()).mapToLong(node::dropped).sum(),
                            groups.read());
            fine.add(reading);
            coarse.add(reading);
            sampled = System.currentTimeMillis();
        } catch (RuntimeException e) { // one failure must not end the history
            LOG.warn("A sample of the history failed", e);
        }
    }

    private static Series series(History history, Selection selection) {
        Name group = selection.group();
        return new Series(group == null ? history.totals() : history.of(group));
    }

    private Backlogs localBacklogs() {
        return new Backlogs(
                fine.backlogs(Growth.SAMPLES).entrySet().stream()
                        .map(each -> new Backlog(each.getKey(), each.getValue()))
                        .toList());
    }

    private Samples samples(ApiRequest request) throws ApiException {
        Name group =
                request.query("share").isEmpty() && request.query("filter").isEmpty()
                        ? null
                        : new Name(request.required("share"), request.required("filter"));
        Duration range =
                Objects.requireNonNull(
                        RANGES.get(request.choice("range", "15m", "1h", "6h", "24h")));
        Resolution resolution = Resolution.covering(range);
        boolean isFine = resolution == Resolution.FINE;
        long interval = resolution.intervalMillis;
        long newest = sampled - (isFine ? fine : coarse).age() * Resolution.FINE.intervalMillis;
        Answers<Series> answers = (isFine ? fineSeries : coarseSeries).askAll(new Selection(group));
        List<Map<String, Number>> samples = new ArrayList<>();
        for (int age = (int) (range.toMillis() / interval) - 1; age >= 0; age--) {
            Point point = sum(answers.byNode().values(), age);
            if (point != null) {
                samples.add(view(newest - age * interval, point, group == null));
            }
        }
        return new Samples(
                System.currentTimeMillis(), interval / 1_000, samples, answers.unreachable());
    }

    /** Null if no node has run that long, or one left the group out. */
    private static @Nullable Point sum(Collection<Series> nodes, int age) {
        Point sum = null;
        for (Series each : nodes) {
            if (age < each.points().size()) {
                Point point = each.points().get(age);
                if (point == null) {
                    return null;
                }
                sum = sum == null ? point : sum.plus(point);
            }
        }
        return sum;
    }

    private static Map<String, Number> view(long time, Point point, boolean totals) {
        Map<String, Number> view = new LinkedHashMap<>();
        view.put("time", time);
        view.put("backlog", point.backlog());
        view.put("sent", rounded(point.sent()));
        view.put("failed", rounded(point.failed()));
        if (point.jobMillis() != null) {
            view.put("job-seconds", Math.round(point.jobMillis() * 1e3) / 1e6);
        }
        if (totals) {
            view.put("received", rounded(point.received()));
            view.put("redispatched", rounded(point.redispatched()));
            view.put("dropped", rounded(point.dropped()));
        }
        return view;
    }

    private static double rounded(double rate) {
        return Math.round(rate * 100) / 100.0;
    }

    private Growing growing() throws ApiException {
        Answers<Backlogs> answers = backlogs.askAll(true);
        Map<Name, List<Long>> sums = new HashMap<>();
        for (Backlogs each : answers.byNode().values()) {
            each.groups()
                    .forEach(part -> sums.merge(part.group(), part.sizes(), HistoryRoutes::add));
        }
        List<GrowingGroup> growing = new ArrayList<>();
        sums.forEach((group, sizes) -> {
            if (Growth.isGrowing(sizes)) {
                growing.add(
                        new GrowingGroup(
                                group.share(), group.filter(), sizes.getLast(), sizes.getFirst()));
            }
        });
        growing.sort(Comparator.comparingLong(group -> group.from() - group.to()));
        return new Growing(growing, answers.unreachable());
    }

    private static List<Long> add(List<Long> left, List<Long> right) {
        return IntStream.range(0, left.size()).mapToObj(i -> left.get(i) + right.get(i)).toList();
    }
}
