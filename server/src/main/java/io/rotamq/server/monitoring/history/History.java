package io.rotamq.server.monitoring.history;

import io.rotamq.server.monitoring.history.GroupLoad.Figures;
import io.rotamq.server.monitoring.history.GroupLoad.Name;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One node's samples, bounded in number and in groups per sample. Any thread. */
final class History {
    private static final Comparator<Map.Entry<Name, Point>> BUSIEST_FIRST =
            Map.Entry.comparingByValue(
                    Comparator.comparingLong(Point::backlog)
                            .thenComparingDouble(Point::sent)
                            .reversed());

    /** Newest first. */
    private final Deque<Sample> samples = new ArrayDeque<>();

    private final Resolution resolution;
    private @Nullable Reading previous;
    private long readings;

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
     * @param groups those with a backlog, deliveries or failures
     * @param complete whether they all fitted, so that any other group was idle
     */
    private record Sample(Point total, Map<Name, Point> groups, boolean complete) {
        @Nullable Point of(Name group) {
            return groups.getOrDefault(group, complete ? Point.ZERO : null);
        }
    }

    History(Resolution resolution) {
        this.resolution = resolution;
    }

    /** Takes every reading. The first one only sets the base for rates. */
    synchronized void add(Reading now) {
        if (readings++ % resolution.stride() != 0) {
            return;
        }
        Reading before = previous;
        previous = now;
        if (before == null) {
            return;
        }
        samples.addFirst(sample(before, now));
        if (samples.size() > resolution.maxSamples) {
            samples.removeLast();
        }
    }

    private Sample sample(Reading before, Reading now) {
        double seconds = (now.nanos - before.nanos) / 1e9;
        Point sum = Point.ZERO;
        List<Map.Entry<Name, Point>> active = new ArrayList<>();
        for (Map.Entry<Name, Figures> each : now.groups.entrySet()) {
            Point point = point(before.groups.get(each.getKey()), each.getValue(), seconds);
            if (!point.equals(Point.ZERO)) {
                sum = sum.plus(point);
                active.add(Map.entry(each.getKey(), point));
            }
        }
        Map<Name, Point> kept =
                active.stream()
                        .sorted(BUSIEST_FIRST)
                        .limit(resolution.maxGroups)
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        Map.Entry::getKey, Map.Entry::getValue));
        Point total =
                new Point(
                        sum.backlog(),
                        (now.received - before.received) / seconds,
                        (now.sent - before.sent) / seconds,
                        (now.redispatched - before.redispatched) / seconds,
                        (now.dropped - before.dropped) / seconds,
                        sum.failed(),
                        null);
        return new Sample(total, kept, kept.size() == active.size());
    }

    private static Point point(@Nullable Figures before, Figures now, double seconds) {
        long sent = increase(before == null ? 0 : before.delivered(), now.delivered());
        long failed = increase(before == null ? 0 : before.failed(), now.failed());
        // The mean of an idle group stays what it was, which says nothing about this interval.
        boolean timed =
                now.jobMillis() >= 0
                        && (sent > 0 || before == null || before.jobMillis() != now.jobMillis());
        return new Point(
                now.backlog(),
                0,
                sent / seconds,
                0,
                0,
                failed / seconds,
                timed ? now.jobMillis() : null);
    }

    /** A count starts again when a group ends and returns. */
    private static long increase(long before, long now) {
        return before > now ? now : now - before;
    }

    /** How many readings have come since the newest sample. */
    synchronized long age() {
        return Math.max(0, readings - 1) % resolution.stride();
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
