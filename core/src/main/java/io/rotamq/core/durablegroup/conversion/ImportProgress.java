package io.rotamq.core.durablegroup.conversion;

import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;

/**
 * How far a {@link BacklogImport} is on one node, or on all.
 *
 * @param remaining the messages that the stream has yet to commit
 * @param jobs the plain deliveries and retries that the import waits for
 * @param acknowledged rises while workers complete plain deliveries
 * @param inTransit messages may be on their way between nodes
 * @param queuing publishes may still enter the backlog
 */
public record ImportProgress(
        long remaining, long jobs, long acknowledged, boolean inTransit, boolean queuing) {
    public static final ImportProgress DONE = new ImportProgress(0, 0, 0, false, false);

    /** That of a node that does not answer, or does not know the group yet. */
    public static final ImportProgress UNKNOWN = new ImportProgress(0, 1, 0, true, true);

    public boolean isDone() {
        return remaining == 0 && !inTransit && !queuing;
    }

    ImportProgress plus(ImportProgress other) {
        return new ImportProgress(
                remaining + other.remaining,
                jobs + other.jobs,
                acknowledged + other.acknowledged,
                inTransit || other.inTransit,
                queuing || other.queuing);
    }

    public Encoder writeTo(Encoder out) {
        return out.number(remaining)
                .number(jobs)
                .number(acknowledged)
                .flag(inTransit)
                .flag(queuing);
    }

    public static ImportProgress read(Decoder in) {
        return new ImportProgress(in.number(), in.number(), in.number(), in.flag(), in.flag());
    }
}
