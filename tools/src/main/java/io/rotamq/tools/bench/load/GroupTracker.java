package io.rotamq.tools.bench.load;

import static java.util.Objects.requireNonNull;

import io.rotamq.tools.bench.report.GroupResult;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Detects one group's missing, duplicate and reordered messages. All members share one loop. */
final class GroupTracker {
    private final int runId;
    private final Workload.Publishers publishers;
    private final Workload.Group group;
    private final Counters counters;
    private final @Nullable JobLog log;
    private final BitSet[] seen;

    /**
     * The highest sequence number by publisher and topic, for each member or for the whole group.
     */
    private final int[][] highest;

    /** When each key's latest message was completed; empty if the group need not keep order. */
    private final long[] completedAt;

    private long overlapping;
    private long outOfOrder;

    GroupTracker(int runId, Workload workload, Workload.Group group, Counters counters) {
        this.runId = runId;
        this.group = group;
        publishers = workload.publishers();
        Jobs jobs = workload.subscribers().jobs();
        log = jobs == null ? null : new JobLog(group, jobs);
        int topicsEach = publishers.topicsEach();
        this.counters = counters;
        seen = new BitSet[publishers.count()];
        Arrays.setAll(seen, _ -> new BitSet());
        highest =
                new int[group.ordered() ? 1 : group.filters().size()]
                        [publishers.count() * topicsEach];
        completedAt = new long[group.ordered() ? publishers.count() * topicsEach : 0];
    }

    Workload.Group group() {
        return group;
    }

    boolean isOfThisRun(int id, int publisher, int sequence) {
        return id == runId && publisher >= 0 && publisher < seen.length && sequence >= 0;
    }

    void completed(int member, int publisher, int sequence, long sentAt, long now) {
        if (seen[publisher].get(sequence)) {
            counters.duplicates++;
            return;
        }
        seen[publisher].set(sequence);
        counters.delivered++;
        int[] byKey = highest[highest.length == 1 ? 0 : member];
        int key = publishers.keyOf(publisher, sequence);
        if (completedAt.length > 0) {
            overlapping += completedAt[key] != 0 && sentAt - completedAt[key] < 0 ? 1 : 0;
            completedAt[key] = now;
        }
        if (sequence < byKey[key]) {
            counters.outOfOrder++;
            outOfOrder++;
        } else {
            byKey[key] = sequence;
        }
    }

    /** Completes a job that took time. */
    void ran(int member, int publisher, int sequence, long sentAt, long startedAt) {
        long now = System.nanoTime();
        JobLog to = requireNonNull(log);
        to.add(
                new JobLog.Run(
                        publishers.keyOf(publisher, sequence),
                        sequence,
                        to.jobs().nanos(publisher, sequence),
                        sentAt,
                        startedAt,
                        now,
                        seen[publisher].get(sequence)));
        completed(member, publisher, sequence, sentAt, now);
    }

    /** Empty unless jobs take time. See {@link JobLog#result}. */
    Optional<GroupResult> result(long from, boolean backlog) {
        return Optional.ofNullable(log).map(jobs -> jobs.result(from, backlog));
    }

    /** Messages that broke the order which the group must keep. */
    long orderViolations() {
        return group.ordered() ? outOfOrder : 0;
    }

    /** Messages sent while an earlier one of their key was unfinished. Only they can overtake. */
    long overlapping() {
        return overlapping;
    }

    long missing(int publisher, BitSet accepted) {
        BitSet missing = (BitSet) accepted.clone();
        missing.andNot(seen[publisher]);
        return missing.cardinality();
    }
}
