package io.rotamq.core.stream.log;

import io.rotamq.core.stream.model.Callback;

/**
 * Finds where a partition's records begin to be within the limits of age and size.
 *
 * @param now the wall time of the pass
 */
record RetentionSearch(long now) {
    /** The first offset of a record that is not older than a time, nor before a position. */
    static void firstWithin(TimeIndex index, long minTime, long minPosition, Callback<Long> then) {
        if (index.startsBefore(minTime, minPosition)) {
            index.partition.search(
                    record -> record.time() >= minTime && record.position() >= minPosition, then);
        } else {
            then.done(0L);
        }
    }

    /** As {@link #firstWithin}, also past records whose time is wrong. */
    void firstCurrent(TimeIndex index, long since, long minPosition, Callback<Long> then) {
        outdatedFuture(
                index,
                since,
                then.after(outdated ->
                        firstWithin(
                                index,
                                since,
                                minPosition,
                                then.after(first -> then.done(Math.max(first, outdated))))));
    }

    /**
     * Records that a wrong clock dated in the future are as old as the next that it did not. The
     * result is their end if the partition starts with them and they are too old, otherwise 0.
     */
    private void outdatedFuture(TimeIndex index, long since, Callback<Long> then) {
        long future = now + Partition.MAX_SKEW_MILLIS;
        Partition partition = index.partition;
        if (since == Long.MIN_VALUE || !index.startsAfter(future)) {
            then.done(0L);
            return;
        }
        partition.search(
                record -> record.time() <= future,
                then.after(offset ->
                        partition.recordAt(
                                offset,
                                then.after(next ->
                                        then.done(
                                                next.filter(record -> record.time() < since)
                                                                .isPresent()
                                                        ? offset
                                                        : 0L)))));
    }
}
