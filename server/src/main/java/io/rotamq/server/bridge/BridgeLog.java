package io.rotamq.server.bridge;

import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** The counters and the last error of one bridge, and its log events. On the bridges' thread. */
final class BridgeLog {

    private static final EventType CONNECTED = EventType.info("bridge_connected");
    private static final EventType ERROR = EventType.warning("bridge_error");

    long sent;
    long received;
    long deadLetters;
    long connections;

    private final Meter meter;
    private final LogSubject subject;
    private BridgeStatus.@Nullable Failure lastError;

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
        meter.event(ERROR, subject, text);
    }

    BridgeStatus.@Nullable Failure lastError() {
        return lastError;
    }

    BridgeStatus.Counts counts() {
        return new BridgeStatus.Counts(sent, received, deadLetters, connections);
    }
}
