package io.rotamq.core.stream.jobs;

import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Internal;
import java.util.List;

/**
 * The unfinished jobs of one subscription in one partition, parked ones included. Called on the
 * stream's shard, where the callbacks run too. All lists of offsets are ascending.
 */
@Internal
public interface PartitionJobs {
    /** Which jobs are meant. */
    enum Scope {
        /** May include unread records that are not for this subscription. */
        UNFINISHED,
        /** Those that a worker has. */
        RUNNING,
        /** Those with a failed attempt, also while they run again. */
        FAILING
    }

    /** The first offsets at or after {@code from}: up to {@code max}, and none only at the end. */
    void offsets(Scope scope, long from, int max, Callback<List<Long>> then);

    /**
     * Reads the records of a first part of these offsets, as many as one read of bounded size
     * yields. An offset whose record is gone is passed over, so the list is empty only if all are.
     */
    void records(List<Long> offsets, Callback<List<StreamRecord>> then);

    /** The state of these jobs, without those that have finished. */
    void describe(List<StreamRecord> records, Callback<List<UnfinishedJob>> then);

    /**
     * Ends the back-off of the failing jobs among these. The result is those that are now due; it
     * leaves out those that run.
     */
    void retry(List<Long> offsets, Callback<List<Long>> then);

    /**
     * Gives up the failing jobs among these, except those that run. The result is those that were
     * given up, and follows the commit of their dead letters and of their end.
     */
    void skip(List<Long> offsets, Callback<List<Long>> then);
}
