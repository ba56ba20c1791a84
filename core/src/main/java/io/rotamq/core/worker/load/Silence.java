package io.rotamq.core.worker.load;

/**
 * How long a worker has had a job without a report, which tells a job that may be stuck from one
 * that is merely long. A worker that settles by PUBACK cannot report, so it is silent from the
 * start.
 */
public final class Silence {
    /** How often a report is due in a group without {@code ack-timeout}. */
    private static final long REPORT_MILLIS = 60_000;

    private Silence() {}

    /**
     * Of a job that is settled explicitly: 0 until its next report is due.
     *
     * @param elapsed milliseconds since its last {@code extend}, or else since it began
     * @param extension the milliseconds that this asked for; 0 for none
     * @param ackTimeout the group's; 0 for none
     */
    public static long ofExplicitJob(long elapsed, long extension, long ackTimeout) {
        long granted = extension > 0 ? extension : ackTimeout > 0 ? ackTimeout : REPORT_MILLIS;
        return elapsed < granted ? 0 : elapsed;
    }
}
