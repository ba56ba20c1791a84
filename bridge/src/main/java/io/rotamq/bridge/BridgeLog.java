package io.rotamq.bridge;

import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The counters and the last error of one bridge, and its log events. On the bridges' thread. */
final class BridgeLog {

    private static final EventType CONNECTED = EventType.info("bridge_connected");
    private static final EventType ERROR = EventType.warning("bridge_error");

    long sent;
    long received;
    long deadLetters;
    long connections;
    long sessionsLost;

    private final Meter meter;
    private final LogSubject subject;
    private BridgeStatus.@Nullable Failure lastError;

    /** The log sums the repeats of a subject, which must not hide another cause. */
    private record Cause(LogSubject bridge, String text) implements LogSubject {
        @Override
        public void logFields(BiConsumer<String, String> fields) {
            bridge.logFields(fields);
        }

        @Override
        public Object logKey() {
            return List.of(bridge.logKey(), text);
        }
    }

    BridgeLog(String bridge, Meter meter) {
        this.meter = meter;
        this.subject = LogSubject.of("bridge", bridge);
    }

    void connected(String detail) {
        connections++;
        meter.event(CONNECTED, subject, detail);
    }

    void error(String text) {
        lastError =
                new BridgeStatus.Failure(
                        text, Instant.now().truncatedTo(ChronoUnit.MILLIS).toString());
        meter.event(ERROR, new Cause(subject, text), text);
    }

    void sessionLost(String text) {
        sessionsLost++;
        error(text);
    }

    BridgeStatus.@Nullable Failure lastError() {
        return lastError;
    }

    BridgeStatus.Counts counts() {
        return new BridgeStatus.Counts(sent, received, deadLetters, connections, sessionsLost);
    }
}
