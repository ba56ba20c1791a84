package io.rotamq.server.node.disk;

import io.rotamq.storage.integrity.SyncTimer.Reading;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Judges a disk by one sample a second: the mean duration of the syncs that have ended or are
 * pending. A busy machine delays a few syncs and hardly moves the mean, and time is counted in
 * samples, so that a pause of the whole process spoils only one. Thread-safe.
 */
public final class SyncHistory {
    static final Duration PERIOD = Duration.ofSeconds(1);

    private static final Duration SLOW = Duration.ofMillis(200);
    private static final int SLOW_SAMPLES = 3;
    private static final int CALM_SAMPLES = 60;
    private static final int FROZEN_SAMPLES = 5;
    private static final int FACTOR = 10;

    /** The latest samples of the last minute. A second without a sync has none. */
    private final Deque<Sample> samples = new ArrayDeque<>();

    /** For how many samples each sync has been pending, by when it began. */
    private Map<Long, Integer> pending = Map.of();

    private @Nullable Reading previous;
    private long seconds;
    private Duration slowest = Duration.ZERO;
    private int calm = CALM_SAMPLES;
    private boolean outlier;

    private record Sample(long second, long nanos) {}

    synchronized void add(Reading now) {
        Reading before = previous == null ? now : previous;
        previous = now;
        seconds++;
        Map<Long, Integer> earlier = pending;
        pending =
                now.pending().stream()
                        .distinct()
                        .collect(
                                Collectors.toMap(
                                        Function.identity(),
                                        began -> earlier.getOrDefault(began, 0) + 1));
        long count = now.count() - before.count() + now.pending().size();
        long waited = now.pending().stream().mapToLong(began -> now.at() - began).sum();
        if (count > 0) {
            samples.addLast(new Sample(seconds, (now.nanos() - before.nanos() + waited) / count));
        }
        while (samples.size() > SLOW_SAMPLES
                || (!samples.isEmpty() && seconds - samples.getFirst().second() >= CALM_SAMPLES)) {
            samples.removeFirst();
        }
        if (count > 0 && isSlow(Duration.ofNanos(sustained()))) {
            calm = 0;
            slowest = Duration.ofNanos(Math.max(slowest.toNanos(), recent().getMax()));
        } else if (calm < CALM_SAMPLES && ++calm == CALM_SAMPLES) {
            slowest = Duration.ZERO;
            outlier = false;
        }
    }

    static boolean isSlow(Duration sync) {
        return sync.compareTo(SLOW) > 0;
    }

    private LongSummaryStatistics recent() {
        return samples.stream().mapToLong(Sample::nanos).summaryStatistics();
    }

    private long sustained() {
        return samples.size() < SLOW_SAMPLES ? 0 : recent().getMin();
    }

    /** The highest of the latest samples; zero if the disk has been idle for a minute. */
    synchronized Duration latest() {
        return Duration.ofNanos(samples.isEmpty() ? 0 : recent().getMax());
    }

    /** The highest sample since the disk became slow. */
    synchronized Duration slowest() {
        return slowest;
    }

    /** Whether the disk has been slow within the last minute. */
    synchronized boolean isSlow() {
        return calm < CALM_SAMPLES;
    }

    /** Zero while the syncs are slow. */
    synchronized Duration calmFor() {
        return PERIOD.multipliedBy(calm);
    }

    synchronized boolean isFrozen() {
        return pending.values().stream().anyMatch(count -> count >= FROZEN_SAMPLES);
    }

    /**
     * Whether most nodes sync far faster now. Otherwise a commit would need a slow disk anyway.
     *
     * @param nodes the {@link #latest} of each node that has answered, this one included
     */
    synchronized boolean compareWith(Collection<Duration> nodes) {
        List<Duration> faster =
                nodes.stream().filter(node -> node.toNanos() * FACTOR < sustained()).toList();
        boolean slower = isSlow() && 2 * faster.size() > nodes.size();
        outlier |= slower;
        return slower;
    }

    /** Whether it has been the slower one in a comparison since it became slow. */
    synchronized boolean isOutlier() {
        return outlier;
    }
}
