package io.rotamq.core.job.failure;

import java.nio.ByteBuffer;

/**
 * The stored state of a failing job, by which its delay can be found from its offset.
 *
 * @param nextTry when its latest stored delay ends; 0 if the latest back-off was not stored
 * @param deliveries its ended attempts
 * @param failures those that count towards {@code max-attempts}
 */
public record FailureSummary(FailureRun run, long nextTry, int deliveries, int failures) {
    static final int BYTES = FailureRun.BYTES + Long.BYTES + 2 * Integer.BYTES;

    static FailureSummary decode(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        return new FailureSummary(FailureRun.readFrom(in), in.getLong(), in.getInt(), in.getInt());
    }

    byte[] encode() {
        return run.writeTo(ByteBuffer.allocate(BYTES))
                .putLong(nextTry)
                .putInt(deliveries)
                .putInt(failures)
                .array();
    }
}
