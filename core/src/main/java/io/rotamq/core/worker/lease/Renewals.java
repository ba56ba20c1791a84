package io.rotamq.core.worker.lease;

import io.rotamq.core.worker.lease.LeaseReport.Mark;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * How far the partitions have confirmed one connection's lease. The worker has a single deadline,
 * that of the partition that is furthest behind. A silent partition of which it has no job is left
 * out, so that its outage stops no other.
 */
final class Renewals {
    private static final Mark NONE = new Mark(0, 0, 0);

    private final Mark[] marks;
    private final long[] confirmedAt;

    /** The latest heartbeat on which a deadline of the worker rests. */
    private long promised;

    /** Stands for the confirmations that have yet to come. */
    private final long firstUsableUntil;

    Renewals(int partitions, long now, long usable) {
        firstUsableUntil = now + usable;
        marks = new Mark[partitions];
        confirmedAt = new long[partitions];
        Arrays.fill(marks, NONE);
        Arrays.fill(confirmedAt, now);
    }

    boolean has(int partition) {
        return partition < marks.length;
    }

    void confirmed(int partition, Mark mark, long now) {
        confirmedAt[partition] = now;
        if (mark.report() > marks[partition].report()) {
            marks[partition] = mark;
        }
    }

    /**
     * The confirmation that the worker may be told of; null if there is none.
     *
     * @param used the partitions of which it has jobs
     * @param silentBefore a partition is silent if it has confirmed nothing since
     */
    @Nullable Mark promise(BitSet used, long silentBefore) {
        Mark oldest = null;
        for (int i = 0; i < marks.length; i++) {
            if ((used.get(i) || confirmedAt[i] >= silentBefore)
                    && (oldest == null || marks[i].report() < oldest.report())) {
                oldest = marks[i];
            }
        }
        if (oldest == null || oldest.equals(NONE)) {
            return null;
        }
        promised = Math.max(promised, oldest.heartbeat());
        return oldest;
    }

    /** The partitions that have confirmed nothing since that time. */
    List<Integer> silentSince(long time) {
        return IntStream.range(0, marks.length).filter(i -> confirmedAt[i] < time).boxed().toList();
    }

    /** Whether the partition's leader keeps a job for as long as the worker may run it. */
    boolean covers(int partition) {
        return marks[partition].heartbeat() >= promised;
    }

    /** Whether the partition's leader may have ended the lease since its last confirmation. */
    boolean hasLapsed(int partition, long now) {
        Mark mark = marks[partition];
        return now > (mark.equals(NONE) ? firstUsableUntil : mark.usableUntil());
    }

    boolean allHave(long report) {
        return Arrays.stream(marks).allMatch(mark -> mark.report() >= report);
    }
}
