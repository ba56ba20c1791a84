package io.rotamq.core.worker.progress;

import java.util.Arrays;

/**
 * Says of a job that is being sent how far back its key has no other. A slot holds the highest
 * offset that was sent for any key with its hash, so keys that share a slot get a shorter distance,
 * and never a wrong one.
 */
final class PreviousJobs {
    private static final int MIN_SLOTS = 256;
    private static final int GROWTH = 8;

    /** It grows once more than one slot in so many is used. */
    private static final int SPARSENESS = 16;

    private final int maxSlots;

    /** Each offset plus one, so that 0 is an unused slot. */
    private long[] slots = new long[MIN_SLOTS];

    private int used;

    /** Nothing is known of the offsets up to this one. */
    private long floor;

    private long highest;

    /**
     * @param read the highest offset that may have been sent or finished before
     */
    PreviousJobs(long read, int maxSlots) {
        this.maxSlots = maxSlots;
        floor = read;
        highest = read;
    }

    /** The group has no job between the result and this offset, where it sends them in order. */
    long ofGroup(long offset) {
        return Math.min(highest, offset - 1);
    }

    /** Notes a job, and returns the offset after which its key has no earlier one. */
    long add(byte[] key, long offset) {
        if (used * SPARSENESS > slots.length && slots.length * GROWTH <= maxSlots) {
            slots = new long[slots.length * GROWTH];
            used = 0;
            floor = highest;
        }
        int slot = (int) (Arrays.hashCode(key) * 0x9E3779B97F4A7C15L >>> 40) & (slots.length - 1);
        long previous = Math.max(floor, slots[slot] - 1);
        used += slots[slot] == 0 ? 1 : 0;
        slots[slot] = Math.max(slots[slot], offset + 1);
        highest = Math.max(highest, offset);
        return Math.min(previous, offset - 1);
    }
}
