package io.rotamq.server.history;

/** A backlog at the end of an interval, and the messages per second during it. */
record Point(long backlog, double received, double sent, double redispatched, double dropped) {
    static final Point ZERO = new Point(0, 0, 0, 0, 0);

    Point plus(Point other) {
        return new Point(
                backlog + other.backlog,
                received + other.received,
                sent + other.sent,
                redispatched + other.redispatched,
                dropped + other.dropped);
    }
}
