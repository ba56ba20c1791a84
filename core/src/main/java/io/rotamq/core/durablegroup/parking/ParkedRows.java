package io.rotamq.core.durablegroup.parking;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Log.RowChange;
import io.rotamq.core.port.Log.RowRange;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.StreamRecord;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The stored form of one group's parked jobs. Each has two rows under its offset: its record, and
 * an empty one, so that a new leader finds the offsets without reading the payloads.
 */
record ParkedRows(long groupId) {
    private static final byte[] EMPTY = {};

    List<RowChange> store(StreamRecord record) {
        return List.of(
                new Log.Row(key(RowTable.PARKED_RECORD, record.offset()), record.encoded()),
                new Log.Row(key(RowTable.PARKED_OFFSET, record.offset()), EMPTY));
    }

    List<RowChange> delete(long offset) {
        return List.of(
                new RowChange.Delete(key(RowTable.PARKED_OFFSET, offset)),
                new RowChange.Delete(key(RowTable.PARKED_RECORD, offset)));
    }

    List<RowChange> delete(long from, long to) {
        return List.of(
                new RowChange.DeleteRange(offsets(from, to)),
                new RowChange.DeleteRange(records(from, to)));
    }

    RowRange offsets(long from, long to) {
        return new RowRange(key(RowTable.PARKED_OFFSET, from), key(RowTable.PARKED_OFFSET, to));
    }

    RowRange records(long from, long to) {
        return new RowRange(key(RowTable.PARKED_RECORD, from), key(RowTable.PARKED_RECORD, to));
    }

    static long offset(Log.Row row) {
        return ByteBuffer.wrap(row.key()).getLong(1 + Long.BYTES);
    }

    static StreamRecord record(Log.Row row) {
        return new StreamRecord(offset(row), row.value());
    }

    private byte[] key(RowTable table, long offset) {
        return table.key(2 * Long.BYTES).putLong(groupId).putLong(offset).array();
    }
}
