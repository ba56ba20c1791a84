package io.rotamq.server.monitoring.history;

import org.jspecify.annotations.Nullable;

/**
 * A backlog at the end of an interval, and the messages per second during it. Its JSON form is
 * protocol between nodes.
 *
 * @param failed attempts that workers rejected or did not answer in time
 * @param jobMillis the recent mean time of a group's jobs; null if unknown
 */
record Point(
        long backlog,
        double received,
        double sent,
        double redispatched,
        double dropped,
        double failed,
        @Nullable Double jobMillis) {
    static final Point ZERO = new Point(0, 0, 0, 0, 0, 0, null);

    /** The slower node's job time stands for both, as in the group's own figures. */
    Point plus(Point other) {
        Double slower = jobMillis;
        if (other.jobMillis != null && (slower == null || other.jobMillis > slower)) {
            slower = other.jobMillis;
        }
        return new Point(
                backlog + other.backlog,
                received + other.received,
                sent + other.sent,
                redispatched + other.redispatched,
                dropped + other.dropped,
                failed + other.failed,
                slower);
    }
}
