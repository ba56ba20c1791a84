package io.rotamq.storage.layout;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import java.util.Arrays;
import java.util.List;

/** A log's cursors on their way to another store: their entries, without the log's name. */
public final class StateFormat {
    private StateFormat() {}

    public static boolean isCursor(Log.Row row) {
        return row.key().length > 0 && row.key()[0] == LogKeys.CURSOR;
    }

    public static List<Log.Row> read(LogKeys keys, List<Store.Entry> entries) {
        int prefix = Short.BYTES + keys.name().length;
        return entries.stream()
                .map(entry ->
                        new Log.Row(
                                Arrays.copyOfRange(entry.key(), prefix, entry.key().length),
                                entry.value()))
                .toList();
    }

    public static void write(Batch batch, LogKeys keys, List<Log.Row> state) {
        state.forEach(row -> batch.put(Store.Kind.CURSOR, keys.state(row.key()), row.value()));
    }
}
