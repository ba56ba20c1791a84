package io.rotamq.server.monitoring.logging;

import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The rate limit of one event type. A subject's first event is logged at once and its repeats are
 * summarised per interval, so one noisy client hides no other. Thread-safe; a suppressed event
 * takes no lock.
 */
final class EventLimiter {
    /** Subjects named per interval; events of further ones are only counted. */
    static final int MAX_SUBJECTS = 20;

    private final EventType type;
    private final Consumer<String> output;
    private final Map<Object, Repeats> subjects = new ConcurrentHashMap<>();
    private final LongAdder suppressed = new LongAdder();

    private record Repeats(String head, LongAdder count) {}

    EventLimiter(EventType type, Consumer<String> output) {
        this.type = type;
        this.output = output;
    }

    void report(LogSubject subject, long count, @Nullable Object detail) {
        Object key = subject.logKey();
        Repeats known = subjects.get(key);
        if (known != null) {
            known.count().add(count);
        } else if (subjects.size() >= MAX_SUBJECTS) {
            suppressed.add(count);
        } else {
            String head = EventLine.head(type, subject);
            subjects.putIfAbsent(key, new Repeats(head, new LongAdder()));
            output.accept(head + EventLine.tail(count, detail));
        }
    }

    /** Logs the summaries and forgets idle subjects; or all, if others were crowded out. */
    void endInterval() {
        long others = suppressed.sumThenReset();
        subjects.forEach((key, repeats) -> {
            if (others > 0 || repeats.count().sum() == 0) {
                subjects.remove(key);
            }
            long count = repeats.count().sumThenReset();
            if (count > 0) {
                output.accept(repeats.head() + " repeated=" + count);
            }
        });
        if (others > 0) {
            output.accept(EventLine.head(type, LogSubject.NODE) + " suppressed=" + others);
        }
    }
}
