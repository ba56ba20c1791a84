package io.rotamq.core.job.failure;

import io.rotamq.core.job.retry.FailedAttempt;
import io.rotamq.core.job.retry.FailureReason;
import java.nio.ByteBuffer;

/**
 * The failures of one job so far. It is stored with the job's delay, and is on the heap only while
 * the job has none.
 *
 * @param since the time of the first, in milliseconds since 1970
 * @param losses how many of the latest in a row were lost connections
 * @param lastTry a time after which the success of another job follows this one's latest attempt.
 *     Only a delay stores it
 */
public record FailureRun(long since, int failures, int losses, long lastTry) {
    /** No success follows an attempt whose time is not known. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    public static final FailureRun NONE = new FailureRun(0, 0, 0, UNKNOWN);

    public static final int BYTES = Long.BYTES + 2 * Integer.BYTES;

    public static FailureRun readFrom(ByteBuffer in) {
        return new FailureRun(in.getLong(), in.getInt(), in.getInt(), UNKNOWN);
    }

    public ByteBuffer writeTo(ByteBuffer out) {
        return out.putLong(since).putInt(failures).putInt(losses);
    }

    public FailureRun triedAt(long time) {
        return new FailureRun(since, failures, losses, time);
    }

    FailureRun plus(FailedAttempt attempt, long triedAt) {
        return new FailureRun(
                failures == 0 ? attempt.time() : since,
                failures + 1,
                attempt.reason() == FailureReason.DISCONNECTED ? losses + 1 : 0,
                triedAt);
    }
}
