package io.rotamq.bridge.remote;

import java.util.function.LongSupplier;

/**
 * Times the answer to a packet. On a slow line either may be behind many bytes, so the second half
 * of the timeout begins when a PINGRESP shows that the broker has the packet. On the bridges'
 * thread.
 */
final class AnswerTimer {

    /** What has become of the answer. */
    enum Verdict {
        AWAITED,
        /** The broker has the packet, and answers others. */
        WITHHELD,
        /** Nothing moves. */
        SILENCE
    }

    private static final long NEVER = Long.MAX_VALUE;

    private final RemoteConnection connection;
    private final LongSupplier clock;
    private long pingedFor = NEVER;
    private long arrivedAt = NEVER;

    AnswerTimer(RemoteConnection connection, LongSupplier clock) {
        this.connection = connection;
        this.clock = clock;
    }

    /**
     * Call periodically while an answer is awaited.
     *
     * @param since when the wait began, which also tells one wait from the next
     */
    Verdict check(long since, long timeoutMillis) {
        long now = clock.getAsLong();
        if (now - since < timeoutMillis / 2) {
            return Verdict.AWAITED;
        }
        if (pingedFor != since) {
            pingedFor = since;
            arrivedAt = NEVER;
            connection.ping(() -> arrivedAt = pingedFor == since ? clock.getAsLong() : arrivedAt);
        }
        if (arrivedAt != NEVER) {
            return now - arrivedAt > timeoutMillis / 2 ? Verdict.WITHHELD : Verdict.AWAITED;
        }
        return now - since > timeoutMillis && connection.isSilentFor(timeoutMillis)
                ? Verdict.SILENCE
                : Verdict.AWAITED;
    }
}
