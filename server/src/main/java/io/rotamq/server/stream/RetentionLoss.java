package io.rotamq.server.stream;

import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What lower limits of a stream would remove at once, although it is still needed.
 *
 * @param group null for dead letters, and for jobs that wait for a stream's first group
 * @param count -1 if it cannot be counted now
 * @param exact false if the count is an estimate
 * @param text such as {@code 400 unfinished jobs of group billing}
 */
public record RetentionLoss(@Nullable String group, long count, boolean exact, String text) {

    /** Empty unless the next definition of a stream lowers one of its limits. Blocks. */
    public static List<RetentionLoss> of(StreamService streams, StreamDefinition next)
            throws StreamException {
        return LoweredLimits.losses(streams, next);
    }

    static RetentionLoss of(
            @Nullable String group, long count, boolean exact, String noun, String whose) {
        String text =
                count < 0
                        ? "%ss%s that cannot be counted now".formatted(noun, whose)
                        : "%s%d %s%s%s"
                                .formatted(
                                        exact ? "" : "about ",
                                        count,
                                        noun,
                                        count == 1 ? "" : "s",
                                        whose);
        return new RetentionLoss(group, count, exact && count >= 0, text);
    }
}
