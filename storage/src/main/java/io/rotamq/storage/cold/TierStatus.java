package io.rotamq.storage.cold;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counters and current problems of the cold tier. Logs an outage once, not at every retry.
 * Thread-safe.
 */
public final class TierStatus {
    private static final Logger LOG = LoggerFactory.getLogger(TierStatus.class);

    /** One good read says nothing about other objects, so a read problem ends by not recurring. */
    private static final Duration READ_PROBLEM_LIFETIME = Duration.ofSeconds(30);

    /** A call to a hung network file system neither returns nor fails. */
    static final Duration MAX_SILENCE = Duration.ofMinutes(2);

    private final Map<TierOperation, Long> bytes = new EnumMap<>(TierOperation.class);
    private final Map<TierOperation, Long> failures = new EnumMap<>(TierOperation.class);
    private final Map<TierOperation, String> problems = new EnumMap<>(TierOperation.class);
    private final InstantSource clock;
    private Instant readProblemEnds = Instant.MIN;
    private Instant stalledAt = Instant.MAX;

    TierStatus(InstantSource clock) {
        this.clock = clock;
    }

    /** Bytes of segments uploaded or downloaded since the start. */
    public synchronized long bytes(TierOperation operation) {
        return bytes.getOrDefault(operation, 0L);
    }

    public synchronized long failures(TierOperation operation) {
        return failures.getOrDefault(operation, 0L);
    }

    /** What is wrong now; empty if nothing is. */
    public synchronized String problem() {
        expireReadProblem();
        if (clock.instant().isAfter(stalledAt)) {
            stalledAt = Instant.MAX;
            failed(
                    TierOperation.UPLOAD,
                    new IOException("no progress for more than " + MAX_SILENCE.toSeconds() + " s"));
        }
        return String.join("; ", problems.values());
    }

    synchronized boolean failsToUpload() {
        return problems.containsKey(TierOperation.UPLOAD);
    }

    /** The maintenance thread begins a step. */
    synchronized void working() {
        stalledAt = clock.instant().plus(MAX_SILENCE);
    }

    synchronized void idle() {
        stalledAt = Instant.MAX;
    }

    synchronized void transferred(TierOperation operation, long count) {
        if (operation == TierOperation.UPLOAD) {
            working();
        }
        bytes.merge(operation, count, Long::sum);
    }

    synchronized void succeeded(TierOperation operation) {
        if (problems.remove(operation) != null) {
            LOG.info("The cold tier can {} again", operation.label());
        }
    }

    /** Returns the message for the operator. */
    synchronized String failed(TierOperation operation, Exception cause) {
        // Subclasses such as AccessDeniedException give the cause only in their name.
        String reason =
                cause.getClass() == IOException.class ? cause.getMessage() : cause.toString();
        String problem =
                ("the cold tier cannot " + operation.label() + ": " + reason)
                        .replaceAll("\\p{Cc}", " ");
        expireReadProblem();
        failures.merge(operation, 1L, Long::sum);
        if (operation == TierOperation.READ) {
            readProblemEnds = clock.instant().plus(READ_PROBLEM_LIFETIME);
        }
        if (problems.put(operation, problem) == null) {
            LOG.warn("Retrying, because {}", problem);
        }
        return problem;
    }

    private void expireReadProblem() {
        if (clock.instant().isAfter(readProblemEnds)) {
            problems.remove(TierOperation.READ);
        }
    }
}
