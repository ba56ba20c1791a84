package io.rotamq.core.stream.deadletter;

import io.rotamq.core.stream.log.OffsetSet;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The dead letters of a partition that were discarded, so that their jobs do not look redriven and
 * done. Stored as a cursor of its own, which earlier releases do not read.
 */
final class DiscardedLetters {

    private static final byte VERSION = 1;

    private final Partition partition;
    private OffsetSet offsets = new OffsetSet();

    DiscardedLetters(Partition partition) {
        this.partition = partition;
    }

    void load(Callback<Boolean> then) {
        partition
                .log()
                .cursor(
                        DeadLetterIndex.DISCARDED_CURSOR,
                        then.after(
                                found -> {
                                    offsets = new OffsetSet();
                                    ByteBuffer in =
                                            ByteBuffer.wrap(
                                                    found.isPresent()
                                                            ? found.get().state()
                                                            : new byte[0]);
                                    if (in.hasRemaining() && in.get() == VERSION) {
                                        offsets.readFrom(in);
                                    }
                                    then.done(true);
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
