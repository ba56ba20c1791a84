package io.rotamq.tools.work.handler;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One message to process.
 *
 * @param metadata values by names from {@link #METADATA}
 * @param maxOutputBytes how much of its output is wanted for a reply; 0 for none
 */
@SuppressWarnings("ArrayRecordComponent") // jobs are never compared
public record Job(
        byte[] payload,
        Map<String, String> metadata,
        @Nullable TraceContext trace,
        int maxOutputBytes) {
    /** What a job can say about itself. */
    public static final List<String> METADATA =
            List.of(
                    "topic",
                    "id",
                    "key",
                    "stream",
                    "stream-id",
                    "partition",
                    "offset",
                    "attempt",
                    "content-type",
                    "response-topic",
                    "correlation-data",
                    "properties");
}
