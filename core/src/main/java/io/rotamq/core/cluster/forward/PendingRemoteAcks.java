package io.rotamq.core.cluster.forward;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.Meter;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The publishes of one shard whose acknowledgements wait for other nodes. Owned by the shard. */
public final class PendingRemoteAcks {
    private final Meter meter;
    private final long timeout;
    private final Deque<PendingRemoteAck> waiting = new ArrayDeque<>();
    private @Nullable Message publishing;
    private @Nullable PendingRemoteAck current;

    /**
     * @param timeout the longest that an acknowledgement waits, in milliseconds
     */
    public PendingRemoteAcks(Meter meter, long timeout) {
        this.meter = meter;
        this.timeout = timeout;
    }

    /** Starts tracking the forwarded copies of a message. */
    public void begin(Message message) {
        publishing = message.qos() == 0 ? null : message;
        current = null;
    }

    /** Ends the tracking; null if no copy was forwarded. */
    public @Nullable PendingRemoteAck end() {
        PendingRemoteAck ended = current;
        publishing = null;
        current = null;
        if (ended != null) {
            waiting.add(ended);
        }
        return ended;
    }

    @SuppressWarnings("ReferenceEquality") // only the current publish, not a queued message
    void track(PendingForward forward, long now) {
        if (forward.message != publishing) {
            return;
        }
        PendingRemoteAck ack = current;
        if (ack == null) {
            ack = new PendingRemoteAck(now + timeout);
            current = ack;
        }
        ack.forwarded();
        forward.remoteAck = ack;
    }

    /** Releases the acknowledgements whose deadline has passed. */
    public void tick(long now) {
        for (PendingRemoteAck first = waiting.peek(); first != null; first = waiting.peek()) {
            if (!first.isSettled()) {
                if (!first.expire(now)) {
                    return;
                }
                meter.count(Counter.CLUSTER_ACKS_LATE);
            }
            waiting.remove();
        }
    }
}
