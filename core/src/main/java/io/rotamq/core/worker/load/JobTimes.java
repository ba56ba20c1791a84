package io.rotamq.core.worker.load;

import java.util.function.LongUnaryOperator;

/**
 * How long one worker's jobs take. A job runs from its delivery, or from the end of the job before
 * it if the worker completes them in order, so time spent prefetched does not count. The session's
 * shard adds up plain numbers and publishes them once a second; any thread reads.
 */
public final class JobTimes {
    /** The mean follows about this many jobs, or those of the last second if they are more. */
    private static final int RECENT_JOBS = 16;

    private long oldestCompletedAt = Long.MIN_VALUE / 2;
    private long totalMillis;
    private int completed;
    private int meanWeight;
    private long observedAt = Long.MIN_VALUE;

    private volatile double meanMillis = -1;
    private volatile long runningMillis;
    private volatile long silentMillis;
    private volatile long oldestMillis;

    /**
     * A job has ended with the worker's answer.
     *
     * @param elapsed milliseconds since it was sent
     * @param oldest whether the worker had no earlier job left
     */
    public void completed(long now, int elapsed, boolean oldest) {
        totalMillis += oldest ? running(now, elapsed) : Math.max(0, elapsed);
        completed++;
        if (oldest) {
            oldestCompletedAt = now;
        }
    }

    /**
     * Notes an unfinished job. Called for each, oldest first, before {@link #publish}.
     *
     * @param elapsed milliseconds since it was sent
     * @param age milliseconds since its message arrived
     * @param silence gives the {@link Silence} about the job from the time spent on it
     */
    public void observe(long now, int elapsed, long age, LongUnaryOperator silence) {
        if (observedAt != now) {
            observedAt = now;
            runningMillis = running(now, elapsed);
            silentMillis = silence.applyAsLong(running(now, elapsed));
            oldestMillis = age;
        } else if (age > oldestMillis) {
            oldestMillis = age;
        }
    }

    /** Ends a round of observations, and folds the completed jobs into the mean. */
    public void publish(long now) {
        if (observedAt != now) {
            runningMillis = 0;
            silentMillis = 0;
            oldestMillis = 0;
        }
        if (completed > 0) {
            int kept = Math.clamp(RECENT_JOBS - (long) completed, 0, meanWeight);
            meanWeight = kept + completed;
            meanMillis = (Math.max(0, meanMillis) * kept + totalMillis) / meanWeight;
            totalMillis = 0;
            completed = 0;
        }
    }

    private long running(long now, int elapsed) {
        return Math.max(0, Math.min(elapsed, now - oldestCompletedAt));
    }

    /** The recent mean time of a job; negative if none has ended. */
    public double meanMillis() {
        return meanMillis;
    }

    /** How long the worker has worked on its oldest job. */
    public long runningMillis() {
        return runningMillis;
    }

    /** The worker's {@link Silence} about its oldest job. */
    public long silentMillis() {
        return silentMillis;
    }

    /** The age of the oldest message among its jobs. */
    public long oldestMillis() {
        return oldestMillis;
    }
}
