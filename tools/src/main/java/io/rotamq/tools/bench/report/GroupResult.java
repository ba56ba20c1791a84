package io.rotamq.tools.bench.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * How one group ran jobs that take time.
 *
 * @param jobs those that were published after the warm-up, or all of a backlog
 * @param startedEarly jobs that started before their key's previous one had ended, warm-up
 *     included; 0 for a group that promises no order
 */
public record GroupResult(
        String share,
        String type,
        long jobs,
        long startedEarly,
        Wait waitMs,
        WorkerTime workers,
        @Nullable Backlog backlog) {
    /** Milliseconds from a job's publish to its start; all are 0 without jobs. */
    public record Wait(double mean, double p50, double p99, double max) {
        /** Summarises waits in nanoseconds. */
        public static Wait of(LongStream nanos) {
            double[] sorted = nanos.sorted().mapToDouble(wait -> wait / 1e6).toArray();
            return new Wait(
                    Arrays.stream(sorted).average().orElse(0),
                    percentile(sorted, 50),
                    percentile(sorted, 99),
                    percentile(sorted, 100));
        }

        private static double percentile(double[] sorted, long percent) {
            return sorted.length == 0
                    ? 0
                    : sorted[(int) Math.ceilDiv(sorted.length * percent, 100) - 1];
        }
    }

    /**
     * The use of the workers' slots, up to the end of the last job. A slot counts as idle only
     * while a job could have run in it.
     */
    public record WorkerTime(double busyPercent, double idlePercent, double idleSeconds) {}

    /**
     * The time that the workers took for a backlog.
     *
     * @param leastSeconds a lower bound for any schedule
     */
    public record Backlog(double seconds, double leastSeconds, double ratio) {}

    List<Figure> figures() {
        List<Figure> figures = new ArrayList<>();
        figures.add(
                new Figure(
                        "Group", "%s (%s), %s jobs".formatted(share, type, Figure.format(jobs))));
        figures.add(
                Figure.of(
                        "Wait",
                        "mean %s, p50 %s, p99 %s, max %s ms",
                        waitMs.mean(),
                        waitMs.p50(),
                        waitMs.p99(),
                        waitMs.max()));
        figures.add(
                Figure.of(
                        "Workers",
                        "%s %% busy, %s %% idle while a job could have run",
                        workers.busyPercent(),
                        workers.idlePercent()));
        if (backlog != null) {
            figures.add(
                    Figure.of(
                            "Backlog",
                            "%s s, which is %s times the least possible %s s",
                            backlog.seconds(),
                            backlog.ratio(),
                            backlog.leastSeconds()));
        }
        return figures;
    }
}
