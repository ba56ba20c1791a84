package io.rotamq.core.durablegroup.memory;

/** One group's part of the {@link DispatchBudget}. Owned by the stream's shard. */
public final class GroupMemory {
    private static final int GIVEN_UP_KEY_BYTES = 128;
    private static final int PARKED_JOB_BYTES = 3;

    /** A cursor's offsets take so many times their encoded size. */
    private static final int CURSOR_EXPANSION = 5;

    /** Encoded; enough for some 30,000 offsets in a row. */
    private static final int MIN_CURSOR_BYTES = 8 << 10;

    private final ReadAhead readAhead;
    private final HeapPool.Account delayedKeys;
    private final HeapPool.Account givenUpKeys;
    private final HeapPool.Account cursors;
    private final HeapPool.Account parkedJobs;

    private int residentKeys;
    private int partitions = 1;

    public GroupMemory(DispatchBudget budget) {
        readAhead = new ReadAhead(budget.readAhead);
        delayedKeys = budget.delayedKeys.open();
        givenUpKeys = budget.givenUpKeys.open();
        cursors = budget.cursors.open();
        parkedJobs = budget.parkedJobs.open();
    }

    public ReadAhead readAhead() {
        return readAhead;
    }

    /** Makes room for a key that waits for a delay; false if there is none, or it has its limit. */
    public boolean addDelayedKey(String key, int limit) {
        boolean room = residentKeys < limit && delayedKeys.free() > 0;
        if (room) {
            residentKeys++;
            delayedKeys.add(delayedBytes(key));
        }
        return room;
    }

    public void removeDelayedKey(String key) {
        residentKeys--;
        delayedKeys.add(-delayedBytes(key));
    }

    /** Some of them have a second entry, for their deferred records. */
    private static int delayedBytes(String key) {
        return ReadAhead.bytesOf(key) * 3 / 2;
    }

    /**
     * Reports what changes slowly, summed over the partitions that this node serves.
     *
     * @param cursorBytes encoded
     */
    public void report(int served, long cursorBytes, long parked, long givenUp) {
        partitions = Math.max(1, served);
        cursors.set(cursorBytes * CURSOR_EXPANSION);
        parkedJobs.set(parked * PARKED_JOB_BYTES);
        givenUpKeys.set(givenUp * GIVEN_UP_KEY_BYTES);
    }

    /** The encoded size that the cursor of one partition may have, at most {@code limit}. */
    public int cursorBytes(int limit) {
        long share = cursors.fairShare() / CURSOR_EXPANSION / partitions;
        return (int) Math.min(limit, Math.max(MIN_CURSOR_BYTES, share));
    }

    /** How many more jobs it may park, to have at most {@code limit}. */
    public long parkingRoom(long limit) {
        long own = parkedJobs.bytes();
        long room = Math.max(parkedJobs.free(), parkedJobs.fairShare() / 2 - own);
        return Math.min(limit - own / PARKED_JOB_BYTES, room / PARKED_JOB_BYTES);
    }

    /** Whether the node remembers too many keys with a dead letter, and this group most of all. */
    public boolean hasTooManyGivenUpKeys() {
        return givenUpKeys.free() < 0 && givenUpKeys.bytes() > givenUpKeys.fairShare();
    }
}
