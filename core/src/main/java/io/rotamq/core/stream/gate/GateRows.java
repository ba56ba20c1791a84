package io.rotamq.core.stream.gate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.OwnedLog;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.Callback;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The kinds of a gate's rows. The code is the second byte of a key, and never changes. A
 * {@linkplain Checkpoint#name name} stands for a key and a generation.
 */
enum GateRows {
    /** The one row of {@link Totals}. */
    TOTALS('t'),
    /** By second and serial number: digests of ids. */
    IDS('i'),
    /** By name; an entry of the journal overrides it. */
    CHECKPOINT('c'),
    /** By serial number: the checkpoints that one append changed. */
    JOURNAL('j'),
    /** By name and sequence number: a record. */
    PARKED('p'),
    /** By the start of the wait and name; without a value. */
    WAITING('w'),
    /** The same, once only an operator can end the wait. */
    STOPPED('s'),
    /** By serial number and reason: a record for the rejected topic. */
    REJECTED('r');

    /** Of the table and the kind. */
    static final int PREFIX = 2;

    static final int PAGE_ROWS = 1_024;
    static final int PAGE_BYTES = 1 << 20;

    private final byte code;

    GateRows(char code) {
        this.code = (byte) code;
    }

    /** Begins a key, with room for exactly {@code length} more bytes. */
    ByteBuffer key(int length) {
        return RowTable.GATE.key(1 + length).put(code);
    }

    /** Begins a key with a name. */
    ByteBuffer key(String name, int more) {
        return key(name.length() + more).put(name.getBytes(ISO_8859_1));
    }

    Log.RowRange all() {
        return Log.RowRange.withPrefix(key(0).array());
    }

    Log.RowChange deleteAll() {
        return new Log.RowChange.DeleteRange(all());
    }

    static ByteBuffer afterPrefix(Log.Row row) {
        return ByteBuffer.wrap(row.key()).position(PREFIX);
    }

    /** Reads a whole range, a page at a time. */
    static void forEach(
            OwnedLog log, Log.RowRange range, Consumer<Log.Row> each, Callback<Boolean> then) {
        log.scanRows(
                range,
                PAGE_ROWS,
                PAGE_BYTES,
                then.after(rows -> {
                    if (rows.isEmpty()) {
                        then.done(true);
                    } else {
                        rows.forEach(each);
                        forEach(log, range.after(rows.getLast()), each, then);
                    }
                }));
    }
}
