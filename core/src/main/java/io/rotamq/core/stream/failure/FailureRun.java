package io.rotamq.core.stream.failure;

import io.rotamq.core.retry.FailedAttempt;
import io.rotamq.core.retry.FailureReason;
import java.nio.ByteBuffer;

/**
 * The failures of one job so far. It is stored with the job's delay, and is on the heap only while
 * the job has none.
 *
 * @param since the time of the first, in milliseconds since 1970
 * @param losses how many of the latest in a row were lost connections
 */
public record FailureRun(long since, int failures, int losses) {
    public static final FailureRun NONE = new FailureRun(0, 0, 0);

    public static final int BYTES = Long.BYTES + 2 * Integer.BYTES;

    public static FailureRun readFrom(ByteBuffer in) {
        return new FailureRun(in.getLong(), in.getInt(), in.getInt());
    }

    public ByteBuffer writeTo(ByteBuffer out) {
        return out.putLong(since).putInt(failures).putInt(losses);
    }

    FailureRun plus(FailedAttempt attempt) {
        return new FailureRun(
                failures == 0 ? attempt.time() : since,
                failures + 1,
                attempt.reason() == FailureReason.DISCONNECTED ? losses + 1 : 0);
    }
}
