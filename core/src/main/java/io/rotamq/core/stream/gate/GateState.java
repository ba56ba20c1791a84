package io.rotamq.core.stream.gate;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.OwnedLog;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.StreamException;
import java.util.Arrays;
import java.util.List;

/**
 * What a gate has in memory of its rows. Decisions change it before they are committed, so it is
 * discarded and loaded again if a commit fails.
 */
final class GateState {
    final OwnedLog log;
    final Totals totals = new Totals();
    final Checkpoints checkpoints;
    final RecentIds ids;

    /** No key has waited since before this time, but for stopped ones. */
    long oldestWait;

    /** Whether the gate may have any row. */
    boolean hasRows;

    GateState(OwnedLog log, GateBudget budget) {
        this.log = log;
        checkpoints = new Checkpoints(log, budget);
        ids = new RecentIds(budget);
    }

    /** For a stream that has never had the options, this is one read. */
    void load(GateOptions options, long now, Callback<Boolean> then) {
        GateOptions.Deduplicate deduplicate = options.deduplicate();
        long expired = deduplicate == null ? Long.MAX_VALUE : now - deduplicate.window();
        Callback<Boolean> withIds = then.after(_ -> ids.load(log, expired, then));
        log.scanRows(
                RowTable.GATE.all(),
                1,
                1,
                then.after(first -> {
                    hasRows = !first.isEmpty();
                    if (hasRows) {
                        loadSequence(withIds);
                    } else {
                        then.done(true);
                    }
                }));
    }

    private void loadSequence(Callback<Boolean> then) {
        log.getRows(
                List.of(Totals.KEY),
                then.after(rows -> {
                    if (rows.isEmpty() || totals.read(rows.getFirst())) {
                        checkpoints.load(then);
                    } else {
                        then.failed(
                                StreamException.unavailable(
                                        "its checkpoints have a newer format: start the"
                                                + " version that wrote them"));
                    }
                }));
    }

    /** Adds all changes of state to their append. */
    void save(GateBatch batch) {
        checkpoints.changed().forEach(each -> index(each, batch));
        checkpoints.save(batch);
        ids.save(batch);
        totals.save(batch);
    }

    private void index(Checkpoint checkpoint, GateBatch batch) {
        byte[] before = checkpoint.indexed;
        byte[] after = checkpoint.indexKey();
        if (Arrays.equals(before, after)) {
            return;
        }
        if (before != null) {
            batch.change(new Log.RowChange.Delete(before));
            totals.add(GateFigure.WAITING_KEYS, -1);
        }
        if (after != null) {
            batch.change(new Log.Row(after, new byte[0]));
            totals.add(GateFigure.WAITING_KEYS, 1);
            oldestWait = Math.min(oldestWait, checkpoint.indexTime());
        }
        checkpoint.indexed = after;
    }
}
