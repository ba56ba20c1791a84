package io.rotamq.core.stream.move;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.List;

/**
 * The next part of a moving partition.
 *
 * @param first the offset of the first record; earlier ones that were not sent are gone
 * @param state see {@link Log#readState}
 * @param seal 0 while the source still serves the partition
 * @param start the first local offset if this is the last page, otherwise -1
 */
record MovePage(
        long first,
        List<byte[]> records,
        List<Log.RowChange> rows,
        List<Log.Row> state,
        long seal,
        long start) {
    static final int MORE = -1;

    private static final int ROW = 0;
    private static final int DELETE = 1;
    private static final int DELETE_RANGE = 2;

    boolean isLast() {
        return start != MORE;
    }

    Encoder encode() {
        Encoder out = new Encoder().number(first);
        out.list(records, out::bytes).list(rows, each -> write(out, each));
        return out.list(state, each -> out.bytes(each.key()).bytes(each.value()))
                .number(seal)
                .number(start);
    }

    static MovePage read(Decoder in) {
        return new MovePage(
                in.number(),
                in.list(in::bytes),
                in.list(() -> readChange(in)),
                in.list(() -> new Log.Row(in.bytes(), in.bytes())),
                in.number(),
                in.number());
    }

    private static void write(Encoder out, Log.RowChange change) {
        switch (change) {
            case Log.Row(byte[] key, byte[] value) -> out.number(ROW).bytes(key).bytes(value);
            case Log.RowChange.Delete(byte[] key) -> out.number(DELETE).bytes(key);
            case Log.RowChange.DeleteRange(Log.RowRange range) ->
                    out.number(DELETE_RANGE).bytes(range.from()).bytes(range.to());
        }
    }

    private static Log.RowChange readChange(Decoder in) {
        return switch (in.integer()) {
            case ROW -> new Log.Row(in.bytes(), in.bytes());
            case DELETE -> new Log.RowChange.Delete(in.bytes());
            default -> new Log.RowChange.DeleteRange(new Log.RowRange(in.bytes(), in.bytes()));
        };
    }
}
