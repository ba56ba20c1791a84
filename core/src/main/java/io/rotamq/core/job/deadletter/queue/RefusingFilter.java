package io.rotamq.core.job.deadletter.queue;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.AppendFilter;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Refuses every record while the store of dead letters is full, so that their jobs stay in their
 * groups. Owned by the stream's shard.
 */
final class RefusingFilter implements AppendFilter {
    private final Partition partition;
    private int pending;

    RefusingFilter(Partition partition) {
        this.partition = partition;
    }

    /** To be called regularly, since a filter can be replaced only while it is idle. */
    void refuse(boolean full) {
        if (full && !partition.isFiltered()) {
            partition.filter(this);
        } else if (!full && isIdle() && equals(partition.filterFor(List.of()))) {
            partition.filter(null);
        }
    }

    @Override
    public void append(Log.Append append, Callback<BitSet> then) {
        BitSet refused = new BitSet();
        refused.set(0, append.records().size());
        Map<String, Log.Cursor> cursors = new HashMap<>();
        append.cursors()
                .forEach((name, at) -> cursors.put(name, AppendFilter.withRefused(at, refused)));
        pending++;
        partition.commit(
                new Log.Append(List.of(), cursors, List.of()),
                Callback.of(
                        _ -> {
                            pending--;
                            then.done(refused);
                        },
                        problem -> {
                            pending--;
                            then.failed(problem);
                        }));
    }

    @Override
    public boolean isIdle() {
        return pending == 0;
    }
}
