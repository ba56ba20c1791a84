package io.rotamq.core.plaingroup;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * The back-pressure state of a group, or of one of its routing keys: while it is on, the publishers
 * that feed it are slowed. The group's owner shard switches it on and off, any shard may switch on
 * that of a whole group, and all shards read it.
 */
public final class Backpressure {
    private volatile boolean on;
    private volatile boolean refusing;
    private volatile boolean timedOut;

    /** When it was switched on, in milliseconds; 0 while it is off. Owner shard only. */
    private long since;

    /** Whether publishers are being slowed. */
    public boolean isOn() {
        return on;
    }

    /** Whether publishes are refused rather than slowed. */
    boolean isRefusing() {
        return refusing;
    }

    /** Whether slowing did not help within the time limit, so that a full queue refuses instead. */
    boolean hasTimedOut() {
        return timedOut;
    }

    void switchOn() {
        on = true;
    }

    void refuse() {
        refusing = true;
    }

    /** Starts the time limit, if it is on and the limit is not running yet. Owner shard only. */
    void startTimer(long now) {
        if (on && since == 0) {
            since = Math.max(1, now);
        }
    }

    /** Whether it has been on for at least {@code limit} milliseconds. Owner shard only. */
    boolean isOnFor(long limit, long now) {
        return on && since != 0 && now - since >= limit;
    }

    /** Switches it off; true if publishers were being slowed. Owner shard only. */
    boolean switchOff() {
        boolean was = on;
        if (!was && !refusing) {
            return false;
        }
        on = false;
        refusing = false;
        since = 0;
        return was;
    }

    void timedOut(boolean now) {
        if (timedOut != now) {
            timedOut = now;
        }
    }

    /**
     * The back-pressure of those routing keys of a group whose queues are long, so that a hot key
     * slows only its own publishers. Written by the group's owner shard, read by all.
     */
    static final class PerKey {
        /** Created on first use, since most groups never need it. */
        private volatile @Nullable ConcurrentMap<Object, Backpressure> byKey;

        /** Whether any key has refused, so that a publish must look its key up before admission. */
        volatile boolean mayRefuse;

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
}
