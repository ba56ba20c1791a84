package io.rotamq.bridge.remote;

import io.rotamq.tools.client.SlowLine;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a dead connection from a slow one. Any byte that moves is a sign of life, and a PINGREQ is
 * given the time that a {@link SlowLine} needs for the bytes ahead of it. On the bridges' thread.
 */
final class Liveness {

    /** A PINGREQ after so much QoS 0 keeps the allowance short on a fast line. */
    private static final long PING_BYTES = 64 << 10;

    private static final int MAX_DOUBLINGS = 6;

    private final LongSupplier clock;
    private final Deque<Ping> pings = new ArrayDeque<>();

    /** How often the allowance has proved too short, for a line that is slower still. */
    private final int doublings;

    // Since the last PINGREQ. A PUBACK is due after each QoS 1 message, so those do not add up.
    private long qos0Bytes;
    private long largestQos1Bytes;

    private long activeAt;
    private boolean silentInTransit;

    private record Ping(long sentAt, long bytesAhead, Runnable answered) {}

    /**
     * @param previous that of the bridge's last connection
     */
    Liveness(LongSupplier clock, @Nullable Liveness previous) {
        this.clock = clock;
        this.activeAt = clock.getAsLong();
        this.doublings =
                previous != null && previous.silentInTransit
                        ? Math.min(previous.doublings + 1, MAX_DOUBLINGS)
                        : 0;
    }

    void progressed() {
        activeAt = clock.getAsLong();
    }

    /** Returns whether a PINGREQ should follow the message. */
    boolean published(long bytes, int qos) {
        if (qos == 0) {
            qos0Bytes += bytes;
        } else {
            largestQos1Bytes = Math.max(largestQos1Bytes, bytes);
        }
        return qos0Bytes >= PING_BYTES && pings.isEmpty();
    }

    void pinged(Runnable answered) {
        pings.add(new Ping(clock.getAsLong(), qos0Bytes + largestQos1Bytes, answered));
        qos0Bytes = 0;
        largestQos1Bytes = 0;
    }

    void answered() {
        Ping ping = pings.poll();
        if (ping != null) {
            ping.answered.run();
        }
    }

    /** Whether a PINGREQ has waited for so long behind bytes that can explain it. */
    boolean isDelayedFor(long millis) {
        Ping ping = pings.peek();
        return ping != null
                && clock.getAsLong() - ping.sentAt >= millis
                && SlowLine.millis(ping.bytesAhead) >= millis;
    }

    /** Whether nothing has moved for so long, although a PINGREQ has had half of that time. */
    boolean isSilentFor(long millis) {
        Ping ping = pings.peek();
        long now = clock.getAsLong();
        if (ping == null || now - activeAt < millis) {
            return false;
        }
        long allowance = SlowLine.millis(ping.bytesAhead) << doublings;
        boolean silent = now - Math.max(activeAt, ping.sentAt) >= millis / 2 + allowance;
        silentInTransit = silent && SlowLine.millis(ping.bytesAhead) > millis / 8;
        return silent;
    }
}
