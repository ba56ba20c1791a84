package io.rotamq.server.history;

import io.rotamq.server.history.GroupLoad.Figures;
import io.rotamq.server.history.GroupLoad.Name;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One node's samples, bounded in number and in groups per sample. Any thread. */
final class History {
    static final Duration INTERVAL = Duration.ofSeconds(5);
    static final int MAX_SAMPLES = 180;
    static final int MAX_GROUPS = 200;

    private static final Comparator<Map.Entry<Name, Point>> BUSIEST_FIRST =
            Map.Entry.comparingByValue(
                    Comparator.comparingLong(Point::backlog)
                            .thenComparingDouble(Point::sent)
                            .reversed());

    /** Newest first. */
    private final Deque<Sample> samples = new ArrayDeque<>();

    private @Nullable Reading previous;

    /** Cumulative counts at a time of the monotonic clock. */
    record Reading(
            long nanos,
            long received,
            long sent,
            long redispatched,
            long dropped,
            Map<Name, Figures> groups) {}

    /**
     * One interval.
     *
     * @param groups those with a backlog or deliveries
     * @param complete whether they all fitted, so that any other group was idle
     */
    private record Sample(Point total, Map<Name, Point> groups, boolean complete) {
        @Nullable Point of(Name group) {
            return groups.getOrDefault(group, complete ? Point.ZERO : null);
        }
    }

    /** The first reading only sets the base for rates. */
    synchronized void add(Reading now) {
        Reading before = previous;
        previous = now;
        if (before == null) {
            return;
        }
        samples.addFirst(sample(before, now));
        if (samples.size() > MAX_SAMPLES) {
            samples.removeLast();
        }
    }

    private static Sample sample(Reading before, Reading now) {
        double seconds = (now.nanos - before.nanos) / 1e9;
        long backlog = 0;
        List<Map.Entry<Name, Point>> active = new ArrayList<>();
        for (Map.Entry<Name, Figures> each : now.groups.entrySet()) {
            Figures group = each.getValue();
            Figures earlier = before.groups.get(each.getKey());
            // The count starts again when a group ends and returns.
            long sent =
                    earlier == null || earlier.delivered() > group.delivered()
                            ? group.delivered()
                            : group.delivered() - earlier.delivered();
            backlog += group.backlog();
            if (group.backlog() > 0 || sent > 0) {
                active.add(
                        Map.entry(
                                each.getKey(),
                                new Point(group.backlog(), 0, sent / seconds, 0, 0)));
            }
        }
        Map<Name, Point> kept = new HashMap<>();
        active.stream()
                .sorted(BUSIEST_FIRST)
                .limit(MAX_GROUPS)
                .forEach(each -> kept.put(each.getKey(), each.getValue()));
        Point total =
                new Point(
                        backlog,
                        (now.received - before.received) / seconds,
                        (now.sent - before.sent) / seconds,
                        (now.redispatched - before.redispatched) / seconds,
                        (now.dropped - before.dropped) / seconds);
        return new Sample(total, kept, kept.size() == active.size());
    }

    /** Newest first. */
    synchronized List<@Nullable Point> totals() {
        return samples.stream().<@Nullable Point>map(Sample::total).toList();
    }

    /** Newest first; null where busier groups took all places. */
    synchronized List<@Nullable Point> of(Name group) {
        return samples.stream().<@Nullable Point>map(sample -> sample.of(group)).toList();
    }

    /** The latest backlogs, newest first, of each group that has one now and no gap among them. */
    synchronized Map<Name, List<Long>> backlogs(int count) {
        Map<Name, List<Long>> backlogs = new HashMap<>();
        List<Sample> latest = samples.stream().limit(count).toList();
        if (latest.isEmpty()) {
            return backlogs;
        }
        for (Name group : latest.getFirst().groups().keySet()) {
            List<Long> sizes = new ArrayList<>();
            for (Sample sample : latest) {
                Point point = sample.of(group);
                if (point != null) {
                    sizes.add(point.backlog());
                }
            }
            if (sizes.size() == count && sizes.getFirst() > 0) {
                backlogs.put(group, sizes);
            }
        }
        return backlogs;
    }
}
