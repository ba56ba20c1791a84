package io.rotamq.core.stream.move;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.OwnedLog;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.Arrays;
import java.util.List;

/**
 * What a slot knows of the moves of a partition, as a row of its log. It outlives the partition's
 * stay, so that a leader with an outdated catalog cannot serve what has moved away.
 *
 * <p>So the two slots decide a move without etcd. Moves cannot be cancelled, which would need a
 * second protocol.
 *
 * @param moves how often the partition had moved when it came, or would have
 * @param target the slot that a sealed partition goes to
 * @param seal identifies the source's seal; one that was restored from a backup seals anew
 */
public record MoveMark(State state, int moves, int target, long seal) {
    /** Of a log that has never moved. */
    public static final MoveMark NONE = new MoveMark(State.ARRIVED, -1, 0, 0);

    /** The seal of a log that never had a record, and so contradicts no copy. */
    public static final long EMPTY_SEAL = Long.MAX_VALUE;

    private static final byte[] KEY = RowTable.MOVE.key(0).array();

    /** Stored by position. */
    public enum State {
        /** The log is an incomplete copy. */
        RECEIVING,
        ARRIVED,
        /** The log never changes again, and may have been deleted. */
        SEALED
    }

    public static void read(OwnedLog log, Callback<MoveMark> then) {
        log.getRows(
                List.of(KEY),
                then.after(rows ->
                        then.done(
                                rows.isEmpty()
                                        ? NONE
                                        : decode(new Decoder(rows.getFirst().value())))));
    }

    private static MoveMark decode(Decoder in) {
        return new MoveMark(in.constant(State.values()), in.integer(), in.integer(), in.number());
    }

    static boolean isMark(Log.RowChange change) {
        return change instanceof Log.Row row && Arrays.equals(row.key(), KEY);
    }

    public Log.Row row() {
        return new Log.Row(
                KEY,
                new Encoder().constant(state).number(moves).number(target).number(seal).toBytes());
    }

    public boolean is(State expected, int afterMoves) {
        return state == expected && moves == afterMoves;
    }

    /** Whether the log is older than the move that began the stay after that many moves. */
    public boolean precedes(int afterMoves) {
        return afterMoves > 0 && (moves < afterMoves || is(State.RECEIVING, afterMoves));
    }

    /** Whether the stay after that many moves has ended. */
    public boolean hasLeft(int afterMoves) {
        return moves > afterMoves || is(State.SEALED, afterMoves);
    }
}
