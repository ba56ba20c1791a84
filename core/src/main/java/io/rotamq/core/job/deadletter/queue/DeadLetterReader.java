package io.rotamq.core.job.deadletter.queue;

import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.Collections;
import java.util.List;

/** Reads the dead letters at given offsets of a partition, a page at a time. */
record DeadLetterReader(Partition partition) {
    static final int PAGE = 512;
    private static final long MAX_LISTED_BYTES = 1 << 20;

    /**
     * The records of some offsets.
     *
     * @param rest the offsets that it does not cover
     */
    record Page(List<StreamRecord> records, List<Long> rest) {}

    void read(List<Long> offsets, Callback<Page> then) {
        long first = offsets.getFirst();
        long span =
                1
                        + offsets.stream()
                                .takeWhile(each -> each < first + PAGE)
                                .reduce(first, Math::max)
                        - first;
        partition.read(
                first,
                (int) span,
                then.after(records -> {
                    long last = records.isEmpty() ? Long.MAX_VALUE : records.getLast().offset();
                    int covered = (int) offsets.stream().takeWhile(each -> each <= last).count();
                    then.done(
                            new Page(
                                    records.stream()
                                            .filter(each ->
                                                    Collections.binarySearch(offsets, each.offset())
                                                            >= 0)
                                            .toList(),
                                    offsets.subList(covered, offsets.size())));
                }));
    }

    void list(List<Long> offsets, List<StreamRecord> listed, long bytes, Callback<Boolean> then) {
        if (offsets.isEmpty() || bytes >= MAX_LISTED_BYTES) {
            then.done(true);
            return;
        }
        read(
                offsets,
                then.after(page -> {
                    listed.addAll(page.records());
                    list(
                            page.rest(),
                            listed,
                            bytes + page.records().stream().mapToLong(StreamRecord::size).sum(),
                            then);
                }));
    }
}
