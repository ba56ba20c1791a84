package io.rotamq.core.worker;

/**
 * A job that a worker has been sent by a durable group, and has not ended.
 *
 * @param group as {@code $share/name/filter}
 * @param explicit whether a publish ends it, and not its PUBACK
 * @param overdue whether its deadline has passed
 */
public record UnsettledJob(
        String group,
        String topic,
        String stream,
        int partition,
        long offset,
        int attempt,
        double runningSeconds,
        boolean explicit,
        boolean overdue) {}
