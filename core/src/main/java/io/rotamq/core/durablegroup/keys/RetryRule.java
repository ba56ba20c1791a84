package io.rotamq.core.durablegroup.keys;

/** Which workers may get the next attempt of a job that has failed. */
public sealed interface RetryRule {
    /**
     * Whether that worker may.
     *
     * @param connection numbers the worker's connection within its group
     * @param hasSuspect whether it runs a job that has been at the end of several connections
     */
    boolean allows(String clientId, long connection, boolean hasSuspect);

    /** Any but the worker that has failed it, also after that one has reconnected. */
    record Avoid(String worker) implements RetryRule {
        @Override
        public boolean allows(String clientId, long connection, boolean hasSuspect) {
            return !worker.equals(clientId);
        }
    }

    /** Only the connection on which it has timed out, since it may still be running there. */
    record Only(long worker) implements RetryRule {
        @Override
        public boolean allows(String clientId, long connection, boolean hasSuspect) {
            return worker == connection;
        }
    }

    /** Only one without another suspect, however long that takes, so that blame becomes certain. */
    record Isolated() implements RetryRule {
        @Override
        public boolean allows(String clientId, long connection, boolean hasSuspect) {
            return !hasSuspect;
        }
    }
}
