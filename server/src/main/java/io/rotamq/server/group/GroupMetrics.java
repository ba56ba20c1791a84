package io.rotamq.server.group;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.api.deadletter.DeadLetterService;
import io.rotamq.core.memory.paging.PagedUsage;
import io.rotamq.core.plaingroup.DeliveryCounters;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupSnapshot;
import io.rotamq.core.plaingroup.GroupSnapshot.ConnectionSnapshot;
import io.rotamq.core.plaingroup.GroupSnapshot.WorkerSnapshot;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.server.monitoring.metrics.CardinalityLimit;
import io.rotamq.server.monitoring.metrics.LabelValues;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Metrics per group of either kind. Each covers this node only, so that sums over a cluster are
 * right.
 */
public final class GroupMetrics implements MetricsSource {

    private final GroupDirectory groups;
    private final CardinalityLimit<Candidate> limit =
            new CardinalityLimit<>(
                    each -> each.name().toString(), each -> each.backlog() + each.deadLetters());

    /** What is cheap to know of every group. */
    private record Candidate(
            GroupName name,
            String strategy,
            long workers,
            long backlog,
            boolean slowed,
            long deadLetters) {}

    public GroupMetrics(GroupDirectory groups) {
        this.groups = groups;
    }

    @Override
    public void collect(MetricsSink sink) {
        DurableStatuses statuses = new DurableStatuses(groups, true);
        DeadLetterService.Counts letters = groups.streams().deadLetters().localCounts();
        List<Candidate> all =
                groups.names(letters).stream()
                        .map(name -> candidate(name, statuses, letters))
                        .toList();
        all.stream()
                .collect(
                        Collectors.groupingBy(
                                Candidate::strategy, TreeMap::new, Collectors.toList()))
                .forEach((strategy, some) -> sums(sink.with("strategy", strategy), some));
        List<Candidate> selected = limit.select(all);
        sink.gauge(
                "rotamq_share_groups_omitted",
                "Groups without series of their own because of the cardinality limit",
                all.size() - selected.size());
        for (Candidate each : selected) {
            GroupSnapshot snapshot = groups.snapshot(each.name());
            GroupState state =
                    GroupState.of(each.name(), GroupFigures.of(snapshot), groups, statuses);
            MetricsSink series =
                    sink.prefixed("rotamq_share_group_")
                            .with("share", LabelValues.bounded(snapshot.shareName()))
                            .with("filter", LabelValues.bounded(snapshot.filter()));
            info(series, state);
            backlog(series, state, snapshot.waiting());
            series.gauge(
                    "dead_letters",
                    "Stored dead letters that await a decision",
                    each.deadLetters());
            scale(series, state);
            failing(series, state.failing());
            away(series, state.status());

            disk(series, groups.find(each.name()));
            workers(series, snapshot.workers());
            counters(series, state, snapshot);
        }
    }

    private Candidate candidate(
            GroupName name, DurableStatuses statuses, DeadLetterService.Counts letters) {
        Group group = groups.find(name);
        GroupState state = GroupState.of(name, GroupFigures.NONE, groups, statuses);
        return new Candidate(
                name,
                state.strategy(),
                group == null ? 0 : sessions(group.roster()),
                state.load().backlog() + (group == null ? 0 : group.pending()),
                group != null && group.isBehind(),
                letters.byGroup().getOrDefault(name.toString(), 0L));
    }

    private static long sessions(Roster roster) {
        return IntStream.range(0, roster.size())
                .filter(i -> Worker.of(roster.worker(i)).hasSession())
                .count();
    }

    /** By strategy, because there may be too many groups for a series each. */
    private static void sums(MetricsSink sink, List<Candidate> groups) {
        sink.gauge(
                "rotamq_group_members",
                "Sessions in groups",
                groups.stream().mapToLong(Candidate::workers).sum());
        sink.gauge(
                "rotamq_group_waiting_messages",
                "Messages in the backlogs of groups",
                groups.stream().mapToLong(Candidate::backlog).sum());
        sink.gauge(
                "rotamq_groups_slowed",
                "Groups whose publishers are slowed",
                groups.stream().filter(Candidate::slowed).count());
    }

    private static void backlog(
            MetricsSink series, GroupState state, GroupSnapshot.Waiting backlog) {
        series.gauge(
                "backlog_messages",
                "Messages in the backlog; if durable, all unfinished jobs",
                state.load().backlog());
        series.gauge("backlog_bytes", "Bytes in the backlog of a plain group", backlog.bytes());
        series.gauge("backpressure", "1 while publishers are slowed", backlog.behind() ? 1 : 0);
        series.gauge("paused", "1 while the group is paused", state.paused() ? 1 : 0);
        ChangeProgress change = state.change();
        series.gauge(
                "changing",
                "1 while it finishes the jobs from before a new key, filter or partitions",
                change == null ? 0 : 1);
        series.gauge(
                "later_jobs",
                "Jobs of the backlog that wait for those",
                change == null ? 0 : change.laterJobs());
    }

    private static void disk(MetricsSink series, @Nullable Group group) {
        PagedUsage usage = group == null ? PagedUsage.NONE : group.paged();
        series.gauge(
                "disk_bytes", "Bytes of the backlog that have been moved to disk", usage.bytes());
        series.gauge(
                "disk_quota_bytes",
                "Bytes that the whole backlog may have now; 0 unless it uses the disk",
                usage.quota());
    }

    private static void scale(MetricsSink series, GroupState state) {
        GroupFigures load = state.load();
        series.gauge("jobs_in_flight", "Jobs that workers have", load.inFlight());
        series.gauge(
                "useful_workers",
                "Workers that could be busy now, given the runnable keys",
                state.usefulWorkers());
        series.gauge(
                "oldest_job_seconds",
                "Age of the oldest unfinished message",
                seconds((double) load.oldest()));
        series.gauge(
                "longest_running_job_seconds",
                "Longest time that a worker has had a job",
                seconds((double) load.longestRunning()));
        series.gauge(
                "oldest_waiting_job_seconds",
                "Age of the oldest unfinished message that no worker has",
                seconds((double) load.delays().oldestWaiting()));
        series.gauge(
                "longest_silent_job_seconds",
                "Longest time that a worker has had a job without a report; 0 until one is due",
                seconds((double) load.delays().silence()));
        series.gauge(
                "job_time_seconds",
                "Recent mean time of a job; NaN until one has ended",
                seconds(load.jobTime()));
    }

    private static void away(MetricsSink series, @Nullable GroupStatus status) {
        series.gauge(
                "away_workers",
                "Workers without a connection whose lease has not ended",
                status == null ? 0 : status.jobs().away().size());
    }

    private static void failing(MetricsSink series, GroupStatus.Failing failing) {
        series.gauge(
                "failing_jobs", "Unfinished jobs that have had a failed attempt", failing.count());
        series.gauge(
                "oldest_failure_seconds",
                "Time since the first failure of the oldest failing job",
                seconds((double) failing.oldestAge()));
        series.gauge(
                "parked_jobs",
                "Unfinished jobs that have been copied out of the stream's log",
                failing.parked());
    }

    private static void workers(MetricsSink series, List<WorkerSnapshot> workers) {
        long connected = 0;
        long window = 0;
        long used = 0;
        for (WorkerSnapshot worker : workers) {
            ConnectionSnapshot connection = worker.connection();
            if (worker.node() == null && connection != null) {
                connected++;
                window += connection.window();
                used += connection.used();
            }
        }
        series.gauge("connected_members", "Workers connected to this node", connected);
        series.gauge("window_size", "Unacknowledged deliveries that workers allow", window);
        series.gauge("window_used", "Unacknowledged deliveries of workers", used);
    }

    private void counters(MetricsSink series, GroupState state, GroupSnapshot snapshot) {
        Group group = groups.find(state.name());
        DeliveryCounters.Counts counts =
                state.counts(group == null ? DeliveryCounters.Counts.NONE : group.totals());
        series.counter("delivered_total", "Messages sent to workers", counts.delivered());
        series.counter("acknowledged_total", "Deliveries acknowledged", counts.acknowledged());
        series.counter(
                "rejected_total", "Deliveries answered with an error code", counts.refused());
        series.counter(
                "redispatched_total", "Messages returned to the group", counts.redispatched());
        series.counter(
                "dropped_total",
                "Messages dropped, for any reason",
                Stream.concat(
                                snapshot.drops().values().stream(),
                                state.durableDrops().values().stream())
                        .mapToLong(Long::longValue)
                        .sum());
    }

    private static void info(MetricsSink series, GroupState state) {
        StreamDefinition stream = state.stream();
        series.with("strategy", state.strategy())
                .with("stream", stream == null ? "" : stream.name())
                .gauge(
                        "info",
                        "The strategy or type in force, and the stream of a durable group",
                        1);
    }

    private static double seconds(double millis) {
        return millis < 0 ? Double.NaN : GroupFigures.seconds(millis);
    }
}
