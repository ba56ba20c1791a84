package io.rotamq.core.stream.log;

import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.function.Predicate;

/** One run of {@link Partition#search}. Used on the stream's shard. */
record RecordSearch(Partition partition, Predicate<StreamRecord> test, Callback<Long> then) {
    void between(long low, long high, long step) {
        if (low >= high) {
            then.done(Math.max(low, partition.start()));
            return;
        }
        long distance = Math.min(step, (high - low) / 2);
        long probe = low + distance;
        partition.recordAt(
                probe,
                then.after(found -> {
                    if (found.map(test::test).orElse(true)) {
                        between(low, probe, step);
                    } else {
                        between(probe + 1, high, 4 * distance);
                    }
                }));
    }
}
