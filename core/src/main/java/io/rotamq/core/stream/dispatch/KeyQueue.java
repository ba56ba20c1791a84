package io.rotamq.core.stream.dispatch;

import java.util.Arrays;
import java.util.Comparator;

/** The unacknowledged offsets of one routing key that have been read, in order. Never empty. */
final class KeyQueue {
    static final Comparator<KeyQueue> OLDEST_FIRST = (a, b) -> Long.compare(a.head, b.head);

    private static final long[] NONE = {};

    final String key;
    State state = State.AVAILABLE;

    /** Orders the available keys of a consumer. */
    long rank;

    /**
     * Its place among the keys that take turns: behind all that were there at its last delivery.
     */
    long turn;

    /** It waits for a delay, and does not count as read-ahead. */
    boolean exempt;

    private long head;

    /** The offsets behind the head, from {@link #from} to before {@link #to}. */
    private long[] rest = NONE;

    private int from;
    private int to;

    /** The state of the head. */
    enum State {
        AVAILABLE,
        IN_FLIGHT,
        SUSPENDED,
        DELAYED,
        /** A consumer still has a delivery of the key from an earlier leader. */
        HELD,
        /** No connected consumer takes the key. */
        UNOWNED
    }

    KeyQueue(String key, long head) {
        this.key = key;
        this.head = head;
    }

    long head() {
        return head;
    }

    long tail() {
        return from == to ? head : rest[to - 1];
    }

    /** How many offsets are behind the head. */
    int queued() {
        return to - from;
    }

    void add(long offset) {
        if (to == rest.length) {
            resize();
        }
        rest[to++] = offset;
    }

    /** Drops the head; false if there is no other offset, which ends the queue. */
    boolean advance() {
        if (from == to) {
            return false;
        }
        head = rest[from++];
        if (rest.length > 16 + 4 * queued()) {
            resize();
        }
        return true;
    }

    /** Drops the offsets behind the head, of which there must be one, and returns the first. */
    long truncate() {
        long first = rest[from];
        rest = NONE;
        from = 0;
        to = 0;
        return first;
    }

    /** Why its jobs cannot be sent whatever the credit; empty if they can. */
    String obstacle() {
        return switch (state) {
            case AVAILABLE -> "";
            case IN_FLIGHT -> queued() > 0 ? "unacknowledged" : "";
            case HELD -> "unacknowledged";
            case SUSPENDED, DELAYED -> "retry";
            case UNOWNED -> "no_consumer";
        };
    }

    private void resize() {
        rest = Arrays.copyOfRange(rest, from, from + 2 * queued() + 2);
        to -= from;
        from = 0;
    }
}
