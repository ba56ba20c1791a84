package io.rotamq.core.stream.log;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.model.Callback;

/**
 * The restores that a partition has been through. A restored log uses the offsets of its lost
 * records again, so the records after each restore have a {@code stream-id} of their own.
 */
final class StreamIds {
    /** By offset. */
    private volatile Log.Restore[] restores = {};

    void load(OwnedLog log, Callback<Boolean> then) {
        log.scanRows(
                RowTable.RESTORE.all(),
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                then.after(
                        rows -> {
                            restores =
                                    rows.stream().map(Log.Restore::of).toArray(Log.Restore[]::new);
                            then.done(true);
                        }));
    }

    long at(long offset, long declared) {
        Log.Restore[] all = restores;
        for (int i = all.length - 1; i >= 0; i--) {
            if (all[i].offset() <= offset) {
                return all[i].id();
            }
        }
        return declared;
    }
}
