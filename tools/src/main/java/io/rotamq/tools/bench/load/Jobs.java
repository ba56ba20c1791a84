package io.rotamq.tools.bench.load;

import java.time.Duration;

/**
 * How long jobs take, and how the workers of each group run them.
 *
 * @param logNormal whether times vary with a sigma of 1; otherwise each job takes the mean
 * @param concurrency how many jobs a worker runs at once
 * @param slowWorkers how many workers of each group take {@code slowFactor} times as long
 */
public record Jobs(
        Duration mean,
        boolean logNormal,
        Seed seed,
        int concurrency,
        int slowWorkers,
        double slowFactor) {
    /** The job's time on a worker that is not slow. */
    long nanos(int publisher, int sequence) {
        if (!logNormal) {
            return mean.toNanos();
        }
        double normal = seed.random(Seed.Purpose.JOB_TIME, publisher, sequence).nextGaussian();
        // exp(normal) has a mean of exp(1/2).
        return Math.round(mean.toNanos() * Math.exp(normal - 0.5));
    }

    /** How many times as long a group's member takes. */
    double slowdown(int member) {
        return member < slowWorkers ? slowFactor : 1;
    }
}
