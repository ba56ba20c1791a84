package io.rotamq.core.admin.loss;

import io.rotamq.core.port.DropReason;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledged messages that one subject has lost for one reason.
 *
 * @param name null for the node, and for the sum of the subjects that are too many to name
 * @param firstAt milliseconds since 1970, like {@code lastAt}
 */
public record Loss(
        DropReason reason,
        Kind kind,
        @Nullable String name,
        long messages,
        long firstAt,
        long lastAt) {

    /** What a loss concerns. */
    public enum Kind {
        GROUP,
        CLIENT,
        PEER,
        NODE
    }
}
