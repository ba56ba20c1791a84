package io.rotamq.core.durablegroup.parking;

import io.rotamq.core.durablegroup.memory.DispatchBudget;

/** When the groups of a node park jobs. Any thread. */
public final class ParkingPolicy {

    private volatile Limits limits = Limits.DEFAULTS;
    private volatile DispatchBudget budget = DispatchBudget.of(0);

    /**
     * The thresholds of one group. The node's {@link DispatchBudget} may lower the last three.
     *
     * @param finishedBehind so many finished records behind an unfinished job get it parked
     * @param cursorBytes bounds the unfinished offsets in a partition's cursor
     * @param residentKeys the keys that wait for a delay in memory; further ones are evicted
     * @param parkedJobs beyond so many, jobs stay in the log
     */
    public record Limits(long finishedBehind, int cursorBytes, int residentKeys, long parkedJobs) {
        /** In heap, the last three are at most some 10, 25 and 40 MB. */
        public static final Limits DEFAULTS = new Limits(10_000, 2 << 20, 100_000, 16_000_000);
    }

    public Limits limits() {
        return limits;
    }

    public DispatchBudget budget() {
        return budget;
    }

    /** Applies to the groups that start afterwards. */
    public void budget(DispatchBudget next) {
        budget = next;
    }

    /** Lets a simulation reach with a few jobs what otherwise takes millions. */
    public void limit(Limits next) {
        limits = next;
    }
}
