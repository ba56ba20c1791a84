package io.rotamq.core.stream.model;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A durable group at one moment. Counts are since the broker started. */
public record GroupStatus(
        GroupDefinition definition,
        List<String> workers,
        List<Progress> partitions,
        Map<GroupCounter, Long> counts,
        JobStatus jobs) {

    public GroupStatus(
            GroupDefinition definition,
            List<String> workers,
            List<Progress> partitions,
            Map<GroupCounter, Long> counts) {
        this(definition, workers, partitions, counts, JobStatus.NONE);
    }

    /**
     * Its progress in one partition.
     *
     * @param position the lowest unacknowledged offset, or the end
     * @param lag unacknowledged messages; those not read yet count whether or not the filter
     *     matches
     * @param oldestAge milliseconds since the message at the position was stored
     * @param activeWorker for exclusive and failover
     */
    public record Progress(
            int partition,
            long position,
            long lag,
            int inFlight,
            long oldestAge,
            @Nullable String activeWorker,
            BlockedKeys blocked,
            Failing failing) {
        public Progress(
                int partition,
                long position,
                long lag,
                int inFlight,
                long oldestAge,
                @Nullable String activeWorker,
                BlockedKeys blocked) {
            this(
                    partition,
                    position,
                    lag,
                    inFlight,
                    oldestAge,
                    activeWorker,
                    blocked,
                    Failing.NONE);
        }

        public Progress with(Failing value) {
            return new Progress(
                    partition, position, lag, inFlight, oldestAge, activeWorker, blocked, value);
        }
    }

    /**
     * The unfinished jobs that have had a failed attempt.
     *
     * @param running those of them that a worker is trying again
     * @param parked the jobs that have been copied out of the log, whether or not they have failed
     * @param oldestAge milliseconds since the first failure of the job that has failed for longest
     * @param lastError of a failing job, the oldest if its error is at hand; empty if unknown
     */
    public record Failing(long count, long running, long parked, long oldestAge, String lastError) {
        public static final Failing NONE = new Failing(0, 0, 0, 0, "");

        public Failing plus(Failing other) {
            boolean older = other.oldestAge > oldestAge && !other.lastError.isEmpty();
            return new Failing(
                    count + other.count,
                    running + other.running,
                    parked + other.parked,
                    Math.max(oldestAge, other.oldestAge),
                    older || lastError.isEmpty() ? other.lastError : lastError);
        }
    }

    /** Keys with messages that cannot be sent whatever the credit, and the oldest few of them. */
    public record BlockedKeys(int count, List<BlockedKey> oldest) {
        public static final BlockedKeys NONE = new BlockedKeys(0, List.of());
    }

    /**
     * One blocked key.
     *
     * @param offset of its oldest unacknowledged message
     * @param queued messages behind that one
     * @param reason {@code unacknowledged}, {@code retry} or {@code no_consumer}
     */
    public record BlockedKey(String key, long offset, int queued, String reason) {}

    public GroupStatus with(JobStatus value) {
        return new GroupStatus(definition, workers, partitions, counts, value);
    }

    public long lag() {
        return partitions.stream().mapToLong(Progress::lag).sum();
    }

    public int inFlight() {
        return partitions.stream().mapToInt(Progress::inFlight).sum();
    }

    public long oldestAge() {
        return partitions.stream().mapToLong(Progress::oldestAge).max().orElse(0);
    }

    public int blockedKeys() {
        return partitions.stream().mapToInt(each -> each.blocked().count()).sum();
    }

    public Failing failing() {
        return partitions.stream().map(Progress::failing).reduce(Failing.NONE, Failing::plus);
    }

    public long count(GroupCounter counter) {
        return counts.getOrDefault(counter, 0L);
    }
}
