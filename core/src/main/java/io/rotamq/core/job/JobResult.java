package io.rotamq.core.job;

/**
 * How a delivery ended, or that it is overdue.
 *
 * @param delay milliseconds until the next attempt, or {@link #BACK_OFF}
 * @param detail the worker's reason for a dead letter; otherwise empty
 */
public record JobResult(Kind kind, long delay, String detail) {

    /** The delay that the group's options give. */
    public static final long BACK_OFF = -1;

    /** Nodes exchange the ordinals, so a new constant goes last. */
    public enum Kind {
        /** A positive PUBACK, a delivery at QoS 0, or {@code done}. */
        ACKNOWLEDGED,
        /** A negative PUBACK. */
        REJECTED,
        /** The connection ended, probably because of this job. */
        LOST,
        /** The connection or the membership had ended. */
        UNSENT,
        /** Not sent: it exceeds the client's Maximum Packet Size. */
        TOO_LARGE,
        /** Overdue, while the member answers other jobs. */
        TIMED_OUT,
        /** Overdue, and the member has answered nothing since. */
        UNRESPONSIVE,
        /** The connection ended, and this job is not to blame. */
        RETURNED,
        /**
         * Like {@link #RETURNED}, but the broker ended the connection for another job's timeout.
         */
        EVICTED,
        RETRY,
        DEAD,
        /** Overdue only because it is behind an {@link #UNRESPONSIVE} job. */
        STALLED;

        @SuppressWarnings("ImmutableEnumChecker") // a record of immutable parts
        private final JobResult result = new JobResult(this, BACK_OFF, "");

        /** The result without delay or detail. */
        public JobResult result() {
            return result;
        }

        /** Whether another result follows: a late answer, or {@link #RETURNED}. */
        public boolean isTimeout() {
            return this == TIMED_OUT || this == UNRESPONSIVE || this == STALLED;
        }

        /** Whether the member itself ended the job. */
        public boolean isAnswer() {
            return this == ACKNOWLEDGED || this == REJECTED || this == RETRY || this == DEAD;
        }
    }
}
