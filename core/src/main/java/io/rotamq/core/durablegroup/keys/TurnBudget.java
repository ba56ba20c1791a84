package io.rotamq.core.durablegroup.keys;

/**
 * Limits how many records a group reads only so that its keys can take turns. Turns read the log
 * twice and out of order, which would slow down a group whose jobs take no time.
 *
 * <p>Letting keys with deferred records go oldest first would need no budget, but a key with a few
 * dozen jobs would then wait for all older backlogs.
 */
public final class TurnBudget {
    private static final int RECORDS_PER_MILLI = 100;
    private static final int MAX_RECORDS = 1_000 * RECORDS_PER_MILLI;

    private long records = MAX_RECORDS;
    private long filledAt;

    public TurnBudget(long now) {
        filledAt = now;
    }

    public boolean isSpent() {
        return records <= 0;
    }

    /** A record has been searched or scanned. */
    public void spend() {
        records -= isSpent() ? 0 : 1;
    }

    /**
     * Records were fetched again for jobs whose turn came after the cache had lost them. That
     * follows from earlier reading, so it may overdraw the budget.
     */
    public void refetched(long count) {
        records = Math.max(-MAX_RECORDS, records - count);
    }

    /** True if it was spent, so that some reading may have waited for this. */
    public boolean refill(long now) {
        boolean spent = isSpent();
        records = Math.min(MAX_RECORDS, records + (now - filledAt) * RECORDS_PER_MILLI);
        filledAt = now;
        return spent;
    }
}
