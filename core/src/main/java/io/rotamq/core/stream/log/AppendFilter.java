package io.rotamq.core.stream.log;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.model.Callback;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Decides at a partition's leader what becomes of published records, and {@linkplain
 * Partition#commit commits} that. Used on the stream's shard.
 */
public interface AppendFilter {
    /** A batch has fewer records than this. */
    int MAX_RECORDS = 1 << 20;

    /**
     * Commits the outcome of the records together with the cursors, each {@link #withRefused}.
     * Results come in the order of the calls; after a failure, so do those of the pending calls.
     *
     * @param then gets the indexes of the records that a limit refused
     */
    void append(Log.Append append, Callback<BitSet> then);

    /** Whether every append has its result. */
    boolean isIdle();

    /**
     * Adds refusals to a producer's cursor, whose position numbers the batch, so that the next
     * leader gives a repeated batch the same answer.
     */
    static Log.Cursor withRefused(Log.Cursor cursor, BitSet refused) {
        if (refused.isEmpty()) {
            return cursor;
        }
        int at = cursor.acknowledged().length;
        long[] all = Arrays.copyOf(cursor.acknowledged(), at + refused.cardinality());
        for (int i = refused.nextSetBit(0); i >= 0; i = refused.nextSetBit(i + 1)) {
            all[at++] = cursor.position() * MAX_RECORDS + i;
        }
        return new Log.Cursor(cursor.position(), all, cursor.state());
    }
}
