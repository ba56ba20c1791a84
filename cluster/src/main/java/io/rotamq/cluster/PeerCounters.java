package io.rotamq.cluster;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The counters of one peer. Mostly updated on its thread; any thread may read them. */
final class PeerCounters {
    final LongAdder framesSent = new LongAdder();
    final LongAdder batchesSent = new LongAdder();
    final LongAdder bytesSent = new LongAdder();
    final LongAdder framesReceived = new LongAdder();
    final LongAdder batchesReceived = new LongAdder();
    final LongAdder bytesReceived = new LongAdder();
    final LongAdder ups = new LongAdder();
    final LongAdder downs = new LongAdder();
    final LongAdder failures = new LongAdder();
    final LongAdder full = new LongAdder();
    final LongAdder lost = new LongAdder();
    final LongAdder unknown = new LongAdder();
    final LongAdder bad = new LongAdder();
    final AtomicLong roundTripNanos = new AtomicLong();

    void sent(int frames, int bytes) {
        framesSent.add(frames);
        batchesSent.increment();
        bytesSent.add(bytes);
    }

    void received(int frames, int bytes) {
        framesReceived.add(frames);
        batchesReceived.increment();
        bytesReceived.add(bytes);
    }

    PeerStatus.Traffic sent() {
        return new PeerStatus.Traffic(framesSent.sum(), batchesSent.sum(), bytesSent.sum());
    }

    PeerStatus.Traffic received() {
        return new PeerStatus.Traffic(
                framesReceived.sum(), batchesReceived.sum(), bytesReceived.sum());
    }

    PeerStatus.Events events() {
        return new PeerStatus.Events(
                ups.sum(),
                downs.sum(),
                failures.sum(),
                full.sum(),
                lost.sum(),
                unknown.sum(),
                bad.sum());
    }
}
