package io.rotamq.core.stream.delay;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What is known in memory of the due messages that could not be released: where they begin, and
 * which later ones must wait behind them.
 */
final class DeferredMessages {
    /** Beyond it every message waits for the next retry, which keeps the order. */
    private static final int MAX_KEYS = 100_000;

    private final Set<Long> orderingKeys = new HashSet<>();
    private @Nullable DelayedId first;

    void add(DelayedMessage message) {
        if (first == null || message.id().compareTo(first) < 0) {
            first = message.id();
        }
        if (orderingKeys.size() < MAX_KEYS) {
            orderingKeys.add(message.orderingKey());
        }
    }

    boolean holdsBack(DelayedMessage message) {
        return first != null
                && (orderingKeys.size() >= MAX_KEYS
                        || orderingKeys.contains(message.orderingKey()));
    }

    /** Null if there is none. */
    @Nullable DelayedId first() {
        return first;
    }
}
