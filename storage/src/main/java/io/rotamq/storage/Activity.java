package io.rotamq.storage;

/**
 * Counters of the storage thread since the store was opened.
 *
 * @param groups group commits; each costs one sync with {@link Sync#COMMIT}
 * @param batches batches that were committed or refused
 * @param entries puts and deletes
 * @param bytes the size of the batches
 * @param nanos time spent writing and syncing
 * @param longestNanos the duration of the slowest group commit
 */
public record Activity(
        long groups, long batches, long entries, long bytes, long nanos, long longestNanos) {
    /** Written by the storage thread alone. */
    static final class Counts {
        private long entries;
        private volatile Activity last = new Activity(0, 0, 0, 0, 0, 0);

        void addEntries(int count) {
            entries += count;
        }

        /** Publishes a new immutable snapshot, so that readers see consistent counters. */
        void addGroup(int batches, long bytes, long nanos) {
            Activity before = last;
            last =
                    new Activity(
                            before.groups + 1,
                            before.batches + batches,
                            entries,
                            before.bytes + bytes,
                            before.nanos + nanos,
                            Math.max(before.longestNanos, nanos));
        }

        Activity snapshot() {
            return last;
        }
    }
}
