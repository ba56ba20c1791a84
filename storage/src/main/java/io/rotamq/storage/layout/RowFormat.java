package io.rotamq.storage.layout;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Log.RowChange;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.Store.Kind;
import java.util.List;

/**
 * Rows as entries of the store. They share the column family of cursors: a replica of any release
 * can apply a write batch with them, and deletes them with their log.
 */
public final class RowFormat {
    private RowFormat() {}

    public static void write(Batch batch, LogKeys keys, List<RowChange> changes) {
        for (RowChange change : changes) {
            switch (change) {
                case Log.Row(byte[] key, byte[] value) ->
                        batch.put(Kind.CURSOR, keys.row(key), value);
                case RowChange.Delete(byte[] key) -> batch.delete(Kind.CURSOR, keys.row(key));
                case RowChange.DeleteRange(Log.RowRange range) ->
                        batch.deleteRange(Kind.CURSOR, keys.row(range.from()), keys.rowsTo(range));
            }
        }
    }

    /** The size of the rows to be stored. */
    public static long bytes(List<RowChange> changes) {
        long bytes = 0;
        for (RowChange change : changes) {
            if (change instanceof Log.Row(byte[] key, byte[] value)) {
                bytes += key.length + value.length;
            }
        }
        return bytes;
    }

    public static List<Log.Row> read(LogKeys keys, List<Store.Entry> entries) {
        return entries.stream()
                .map(entry -> new Log.Row(keys.rowKeyIn(entry.key()), entry.value()))
                .toList();
    }
}
