package io.rotamq.tools.qualify.report;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One delivery of one record to one worker. Times are microseconds since the check began, and null
 * for a step that did not happen.
 *
 * @param connection counts the worker's connections from 1
 * @param copy the subscription ledger's classification of this delivery
 * @param outcome what the worker did with it
 */
public record RecordTrace(
        String eventId,
        String device,
        long sequence,
        String worker,
        int connection,
        int packetId,
        int qos,
        boolean dup,
        boolean retain,
        List<Integer> identifiers,
        String copy,
        String outcome,
        long receivedMicros,
        @Nullable Long preparedMicros,
        @Nullable Long committedMicros,
        @Nullable Long acknowledgedMicros) {}
