package io.rotamq.tools.bench;

import static java.util.Objects.requireNonNullElse;

import io.rotamq.tools.bench.load.Jobs;
import io.rotamq.tools.bench.load.Seed;
import io.rotamq.tools.client.OptionValues;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of jobs that take time; a picocli mixin. */
final class JobOptions {
    private static final int MAX_SLOW_FACTOR = 1_000;

    @Option(
            names = "--job-time",
            paramLabel = "TIME",
            description = "The mean time that a job takes (default: 0).")
    private String time = "0s";

    @Option(
            names = "--job-distribution",
            paramLabel = "NAME",
            description = "fixed (default), or log-normal: times vary, with a long tail.")
    private @Nullable String distribution;

    @Option(
            names = "--worker-concurrency",
            paramLabel = "N",
            description =
                    "Jobs that a worker runs at once, which is also the default of"
                            + " --receive-maximum with --job-time (default: 1).")
    private @Nullable Integer concurrency;

    @Option(
            names = "--slow-workers",
            paramLabel = "N",
            description = "Workers per group that are slower (default: 0).")
    private @Nullable Integer slowWorkers;

    @Option(
            names = "--slow-factor",
            paramLabel = "FACTOR",
            description = "How many times as long they take (default: 3).")
    private @Nullable Double slowFactor;

    /** Returns null if jobs take no time. */
    @Nullable Jobs jobs(int workers, Seed seed) {
        Duration mean = OptionValues.time("--job-time", time);
        OptionValues.require(
                slowFactor == null || slowWorkers != null, "--slow-factor needs --slow-workers");
        if (mean.isZero()) {
            OptionValues.require(distribution == null, "--job-distribution needs --job-time");
            OptionValues.require(concurrency == null, "--worker-concurrency needs --job-time");
            OptionValues.require(slowWorkers == null, "--slow-workers needs --job-time");
            return null;
        }
        // Assigned, so that the report lists the values in effect.
        distribution = requireNonNullElse(distribution, "fixed");
        concurrency = requireNonNullElse(concurrency, 1);
        slowWorkers = requireNonNullElse(slowWorkers, 0);
        slowFactor = requireNonNullElse(slowFactor, 3.0);
        String name = distribution.strip().toLowerCase(Locale.ROOT);
        OptionValues.require(
                name.matches("fixed|log-?normal"),
                "--job-distribution must be fixed or log-normal, not '" + distribution + "'");
        OptionValues.require(
                slowFactor >= 1 && slowFactor <= MAX_SLOW_FACTOR,
                "--slow-factor must be from 1 to " + MAX_SLOW_FACTOR + ", not " + slowFactor);
        return new Jobs(
                mean,
                !name.equals("fixed"),
                seed,
                OptionValues.within("--worker-concurrency", concurrency, 1, 65_535),
                OptionValues.within("--slow-workers", slowWorkers, 0, workers),
                slowFactor);
    }
}
