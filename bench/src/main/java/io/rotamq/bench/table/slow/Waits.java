package io.rotamq.bench.table.slow;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The waits of publishes for their PUBACKs. Times are those of {@link System#nanoTime}. */
record Waits(List<Publish> publishes) {
    private static final long SECOND = 1_000_000_000;

    /** Keeps the noise of a latency of a few milliseconds from counting as a slowdown. */
    private static final double MARGIN_MILLIS = 10;

    /** A publish waits from the time at which it was due, also if it could not be sent then. */
    record Publish(long due, long answered) {}

    /** Those that were due in this time. */
    Waits between(long from, long to) {
        return new Waits(
                publishes.stream()
                        .filter(each -> each.due() - from >= 0 && each.due() - to < 0)
                        .toList());
    }

    /** In milliseconds; NaN if there are none. */
    double percentile(int percent) {
        return publishes.stream()
                .mapToDouble(each -> (each.answered() - each.due()) / 1e6)
                .sorted()
                .skip(Math.max(0, Math.ceilDiv(publishes.size() * percent, 100) - 1))
                .findFirst()
                .orElse(Double.NaN);
    }

    Optional<Publish> longest() {
        return publishes.stream()
                .max(Comparator.comparingLong(each -> each.answered() - each.due()));
    }

    double longestSeconds() {
        return percentile(100) / 1e3;
    }

    /**
     * The seconds from the start until the median of each second stays within twice the usual one.
     * NaN if that of the last second before the end is not.
     */
    double secondsUntil(double usualMillis, long start, long end) {
        int seconds = (int) ((end - start) / SECOND);
        int usualFrom = seconds;
        while (usualFrom > 0
                && between(start + (usualFrom - 1) * SECOND, start + usualFrom * SECOND)
                                .percentile(50)
                        <= 2 * usualMillis + MARGIN_MILLIS) {
            usualFrom--;
        }
        return usualFrom == seconds ? Double.NaN : usualFrom;
    }
}
