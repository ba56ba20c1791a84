package io.rotamq.worker.position;

import io.rotamq.worker.event.Event;

/**
 * The latest offsets that one checkpoint has passed. Offsets have gaps, so the highest alone could
 * not tell a copy from a record that was overtaken.
 */
public interface Offsets {
    /** How many entries a checkpoint keeps. */
    int DEPTH = 32;

    enum Match {
        NEW,
        /** Not applied yet, although a later record was. */
        OVERTAKEN,
        COPY,
        /** A remembered offset with another payload. */
        CONFLICT,
        /** Older than all remembered offsets. */
        FORGOTTEN
    }

    /**
     * Says how a record relates to those that have passed.
     *
     * @param time when the broker stored the record, in epoch milliseconds; 0 if unknown
     */
    Match match(Event event, long time);

    boolean contains(long offset);

    void add(Event event, long time);

    /** The offset after the highest. */
    long next();

    /** Whether records have arrived out of order, so that a forgotten one may be no copy. */
    boolean isUnordered();

    byte[] toBytes();
}
