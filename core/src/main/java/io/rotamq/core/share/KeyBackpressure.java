package io.rotamq.core.share;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * The back-pressure of those routing keys of a group whose queues are long, so that a hot key slows
 * only its own publishers. Written by the group's owner shard, read by all.
 */
final class KeyBackpressure {
    /** Created on first use, since most groups never need it. */
    private volatile @Nullable ConcurrentMap<Object, Backpressure> byKey;

    boolean isEmpty() {
        Map<Object, Backpressure> current = byKey;
        return current == null || current.isEmpty();
    }

    /** Null if the key has no back-pressure. */
    @Nullable Backpressure get(Object key) {
        Map<Object, Backpressure> current = byKey;
        return current == null ? null : current.get(key);
    }

    /** The modifiable map. Owner shard only. */
    Map<Object, Backpressure> byKey() {
        ConcurrentMap<Object, Backpressure> current = byKey;
        if (current == null) {
            current = new ConcurrentHashMap<>();
            byKey = current;
        }
        return current;
    }
}
