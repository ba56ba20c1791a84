package io.rotamq.core.job.deadletter.queue;

import io.rotamq.core.stream.log.OffsetSet;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.purge.Purges;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The dead letters of a partition that were discarded, so that their jobs do not look redriven and
 * done. Stored as a cursor of its own, which earlier releases do not read.
 */
final class DiscardedLetters {

    private static final byte VERSION = 1;
    private static final int PAGE = 512;
    private static final long NONE = Long.MAX_VALUE;

    private final Partition partition;
    private final Purges purges;
    private OffsetSet offsets = new OffsetSet();

    /** Every discarded letter before this offset has been purged. */
    private long unpurged;

    DiscardedLetters(Partition partition, Purges purges) {
        this.purges = purges;
        this.partition = partition;
    }

    void load(Callback<Boolean> then) {
        partition
                .log()
                .cursor(
                        DeadLetterIndex.DISCARDED_CURSOR,
                        then.after(found -> {
                            offsets = new OffsetSet();
                            ByteBuffer in =
                                    ByteBuffer.wrap(
                                            found.isPresent() ? found.get().state() : new byte[0]);
                            if (in.hasRemaining() && in.get() == VERSION) {
                                offsets.readFrom(in);
                            }
                            then.done(true);
                        }));
    }

    /**
     * Makes the discarded letters unreadable, also those that an earlier release discarded.
     *
     * @param undecided tells the letters whose discard has not been saved
     */
    void purge(LongPredicate undecided, Callback<Boolean> then) {
        if (unpurged == NONE) {
            then.done(true);
            return;
        }
        LongPredicate due =
                offset ->
                        contains(offset)
                                && !partition.purged().contains(offset)
                                && !undecided.test(offset);
        purgeFrom(
                unpurged,
                due,
                then.after(_ -> {
                    unpurged = NONE;
                    then.done(true);
                }));
    }

    private void purgeFrom(long from, LongPredicate due, Callback<Long> then) {
        long first = offsets.ceiling(Math.max(from, partition.start()), NONE);
        while (first != NONE && !due.test(first)) {
            first = offsets.ceiling(first + 1, NONE);
        }
        if (first == NONE) {
            partition.purged().save(then);
            return;
        }
        partition.read(
                first,
                PAGE,
                then.after(page -> {
                    purges.purge(
                            partition,
                            page.stream().filter(each -> due.test(each.offset())).toList());
                    purgeFrom(
                            page.isEmpty() ? partition.end() : page.getLast().offset() + 1,
                            due,
                            then);
                }));
    }

    boolean contains(long offset) {
        return offsets.contains(offset);
    }

    /**
     * Call before a decision is saved. A discard that then fails leaves its mark, which a later
     * redrive removes.
     */
    void mark(List<Long> decided, boolean discarded, Callback<Boolean> then) {
        if (discarded) {
            unpurged = decided.stream().reduce(unpurged, Math::min);
        }
        List<Long> changed = decided.stream().filter(each -> contains(each) != discarded).toList();
        if (changed.isEmpty()) {
            then.done(true);
            return;
        }
        changed.forEach(discarded ? offsets::add : offsets::remove);
        long start = partition.start();
        for (long old = offsets.ceiling(0, start); old < start; old = offsets.ceiling(0, start)) {
            offsets.remove(old);
        }
        ByteBuffer out = ByteBuffer.allocate(1 + offsets.encodedSize()).put(VERSION);
        offsets.writeTo(out);
        partition
                .log()
                .saveCursor(
                        DeadLetterIndex.DISCARDED_CURSOR,
                        start,
                        out.array(),
                        then.after(_ -> then.done(true)));
    }
}
