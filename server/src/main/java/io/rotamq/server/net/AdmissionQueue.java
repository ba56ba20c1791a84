package io.rotamq.server.net;

import io.netty.util.concurrent.EventExecutor;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import io.rotamq.core.ratelimit.Rate;
import io.rotamq.core.ratelimit.TokenBucket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/**
 * Admits the new connections of all listeners at a rate. Thread-safe.
 *
 * <p>The newest goes first. Clients give up after some seconds, so in a long queue the oldest is
 * always about to, and would waste its turn. Every fourth turn is the oldest's all the same, so
 * that a patient client does not starve.
 */
final class AdmissionQueue {
    private static final EventType SLOWED = EventType.warning("connections_rate_limited");
    private static final int OLDEST_EVERY = 4;

    private final TokenBucket bucket;
    private final Meter meter;
    private final EventExecutor timer;
    private final SequencedSet<WaitingConnection> waiting = new LinkedHashSet<>();

    /** Whether the rate is used up, until the timer fires. */
    private boolean exhausted;

    private boolean closed;
    private long turns;

    AdmissionQueue(Rate rate, Meter meter, EventExecutor timer) {
        this.bucket = new TokenBucket(rate);
        this.meter = meter;
        this.timer = timer;
    }

    /** True if the connection may go on at once; otherwise it is admitted or closed later. */
    synchronized boolean enter(WaitingConnection connection) {
        if (closed) {
            connection.close();
            return false;
        }
        if (exhausted) {
            meter.event(SLOWED, LogSubject.NODE, "new connections wait: limits.rate.connections");
            waiting.add(connection);
            return false;
        }
        take();
        return true;
    }

    synchronized void leave(WaitingConnection connection) {
        waiting.remove(connection);
    }

    private void take() {
        long wait = bucket.take(1, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        if (wait > 0) {
            exhausted = true;
            var _ = timer.schedule(this::admit, wait, TimeUnit.MILLISECONDS);
        }
    }

    private synchronized void admit() {
        exhausted = false;
        while (!exhausted && !waiting.isEmpty()) {
            (++turns % OLDEST_EVERY == 0 ? waiting.removeFirst() : waiting.removeLast()).admit();
            take();
        }
    }

    /** Closes the connections that wait. */
    synchronized void close() {
        closed = true;
        List.copyOf(waiting).forEach(WaitingConnection::close);
        waiting.clear();
    }
}
