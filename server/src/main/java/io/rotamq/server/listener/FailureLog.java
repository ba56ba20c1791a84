package io.rotamq.server.listener;

import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts unexpected exceptions caught on the event loops. Each kind is logged once, so that a
 * client that triggers one repeatedly cannot fill the log. Thread-safe.
 */
final class FailureLog {
    private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);

    /** Bounds the memory, although clients cannot create new kinds. */
    private static final int MAX_KINDS = 1_000;

    private final TransportCounters counters;
    private final Set<String> seen = ConcurrentHashMap.newKeySet();

    FailureLog(TransportCounters counters) {
        this.counters = counters;
    }

    void record(String where, Throwable failure) {
        counters.containedFailures.increment();
        StackTraceElement[] trace = failure.getStackTrace();
        String kind = failure.getClass().getName() + (trace.length == 0 ? "" : trace[0]);
        if (seen.size() < MAX_KINDS && seen.add(kind)) {
            LOG.error("{} failed; more of this kind are only counted", where, failure);
        }
    }

    /** A failure in a pipeline. I/O errors and invalid TLS or HTTP are routine. */
    void recordUnlessRoutine(Throwable cause) {
        boolean routine =
                cause instanceof IOException
                        || cause instanceof UncheckedIOException // reset while changing loops
                        || cause instanceof DecoderException;
        if (!routine) {
            record("a connection's pipeline", cause);
        }
    }
}
