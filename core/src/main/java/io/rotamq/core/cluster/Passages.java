package io.rotamq.core.cluster;

import io.rotamq.core.port.Counter;
import io.rotamq.core.port.Meter;
import io.rotamq.core.strategy.Message;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The publishes of one shard whose acknowledgements wait for other nodes. Owned by the shard. */
final class Passages {
    private final Meter meter;
    private final long longest;
    private final Deque<Passage> waiting = new ArrayDeque<>();
    private @Nullable Message publishing;
    private @Nullable Passage passage;

    /**
     * @param longest the longest that an acknowledgement waits, in milliseconds
     */
    Passages(Meter meter, long longest) {
        this.meter = meter;
        this.longest = longest;
    }

    /** Starts tracking the forwarded copies of a message. */
    void begin(Message message) {
        publishing = message.qos() == 0 ? null : message;
        passage = null;
    }

    /** Ends the tracking; null if no copy was forwarded. */
    @Nullable Passage end() {
        Passage ended = passage;
        publishing = null;
        passage = null;
        if (ended != null) {
            waiting.add(ended);
        }
        return ended;
    }

    @SuppressWarnings("ReferenceEquality") // only the current publish, not a queued message
    void departs(Departure departure, long now) {
        if (departure.message != publishing) {
            return;
        }
        Passage of = passage;
        if (of == null) {
            of = new Passage(now + longest);
            passage = of;
        }
        of.departs();
        departure.passage = of;
    }

    /** Releases the acknowledgements whose deadline has passed. */
    void tick(long now) {
        for (Passage first = waiting.peek(); first != null; first = waiting.peek()) {
            if (!first.isSettled()) {
                if (!first.expires(now)) {
                    return;
                }
                meter.count(Counter.CLUSTER_ACKS_LATE);
            }
            waiting.remove();
        }
    }
}
