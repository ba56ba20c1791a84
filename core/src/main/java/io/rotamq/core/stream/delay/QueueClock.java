package io.rotamq.core.stream.delay;

import io.rotamq.core.port.Clock;
import org.jspecify.annotations.Nullable;

/**
 * The time in which messages fall due, in milliseconds. It begins as the wall clock and then
 * follows the monotonic one, so no jump of a system clock releases a message early. A new leader
 * continues it from what it has seen of its predecessor's, and only after a restart by the wall
 * clock.
 */
public final class QueueClock {
    private final Clock clock;
    private final long origin;

    /**
     * A leader's time as another node, or the same, has seen it.
     *
     * @param seenAt by the monotonic clock of that node
     */
    public record Reading(long term, long time, long seenAt) {}

    QueueClock(Clock clock, QueueState stored, @Nullable Reading seen) {
        this.clock = clock;
        long time;
        if (seen != null && seen.term() == stored.term()) {
            time = seen.time() + clock.millis() - seen.seenAt();
        } else {
            long since = stored.wallMillis();
            long skipped = stored.term() == 0 ? 0 : clock.skippedSince(since);
            time = stored.time() + clock.wallMillis() - since - skipped;
        }
        this.origin = Math.max(time, stored.time()) - clock.millis();
    }

    long now() {
        return origin + clock.millis();
    }

    long wallMillisAt(long time) {
        return clock.wallMillis() + time - now();
    }
}
