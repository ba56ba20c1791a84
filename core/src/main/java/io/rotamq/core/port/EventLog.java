package io.rotamq.core.port;

import org.jspecify.annotations.Nullable;

/**
 * Receives refusals, losses and other events that an operator must be able to find in the log.
 * Thread-safe and non-blocking. Implementations limit the rate, so callers report every occurrence.
 */
@FunctionalInterface
public interface EventLog {
    /** Discards all events. */
    EventLog NONE = (type, subject, count, detail) -> {};

    /**
     * Reports {@code count} occurrences of an event.
     *
     * @param detail the cause, or the topic concerned; converted to text during this call, and only
     *     if a line is written
     */
    void report(EventType type, LogSubject subject, long count, @Nullable Object detail);
}
