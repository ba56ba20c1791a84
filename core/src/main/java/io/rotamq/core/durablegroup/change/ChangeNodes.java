package io.rotamq.core.durablegroup.change;

import java.util.List;
import java.util.function.Consumer;

/** The nodes of a cluster, as a change needs them. Used on the shard of the group's stream. */
public interface ChangeNodes {

    /**
     * What the nodes have reported, this one included.
     *
     * @param silent the connected nodes that gave no report
     * @param missing those, and any other node that may still store earlier jobs
     */
    record Answers(List<ChangeReport> reports, List<String> silent, List<String> missing) {}

    /** Asks for {@link RunningChanges#report}. */
    void ask(long groupId, boolean save, Consumer<Answers> then);

    /**
     * This node has just learned of a change, and its earlier records are on their way. Until
     * {@link #flushed}, it gives them up whenever the others might go on without waiting for them.
     */
    void flushing();

    void flushed();

    /** Fails the records that await their commit, so that their publishers repeat them. */
    void abandonRecords();
}
