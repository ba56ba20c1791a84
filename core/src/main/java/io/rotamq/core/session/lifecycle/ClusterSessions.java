package io.rotamq.core.session.lifecycle;

import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.Will;
import org.jspecify.annotations.Nullable;

/** The cluster's part in the lifecycle of one shard's sessions. Called on that shard. */
public interface ClusterSessions {
    /** The limit on a will's payload and properties, since the registry holds only small values. */
    int MAXIMUM_WILL_BYTES = 128 * 1_024;

    /** Whether the registry can hold the will, so that it survives its client's node. */
    static boolean isRecordable(Will will) {
        return will.payload().length + will.properties().length <= MAXIMUM_WILL_BYTES;
    }

    /** Whether this node owns the session, so that a CONNECT need not wait. */
    boolean owns(String clientId);

    /** Makes this node the owner and, without a clean start, fetches the session. */
    void acquire(
            Identity client,
            long expiry,
            @Nullable Will will,
            boolean cleanStart,
            AcquireCallback callback);

    boolean isAcquiring(String clientId);

    /** Whether the client has left a will with another node, which is then its latest. */
    boolean hasWillElsewhere(String clientId);

    /** Writes the session's user, expiry and will to the registry. */
    void update(SessionEntry entry, @Nullable Will will);

    /** Runs {@code publish} on this shard, unless another node publishes the will. */
    void claimWill(SessionEntry entry, Will will, WillPublisher publish);

    /** Gives up ownership; any will was claimed before. */
    void ended(String clientId);

    /** Continues the move of a recovered session. */
    default void resumeTransfer(SessionEntry entry) {}

    /** Publishes a will that the registry has granted. */
    interface WillPublisher {
        /** Runs {@code settled} once a crash can no longer lose the will. */
        void publish(Runnable settled);
    }

    /** Follows the pending claims of a session's wills. */
    interface ClaimListener {
        /** Each will has been published here, or taken by another node. */
        void decided();

        /** The registry does not answer. May be repeated until {@link #decided}. */
        void delayed();
    }

    /** The outcome of an acquisition. */
    interface AcquireCallback {
        /** This node owns the session and has its state. */
        void acquired();

        void refused(String reason);

        /** The session is {@linkplain SessionUser another user's}, and was left alone. */
        default void denied() {
            refused(SessionUser.REFUSAL);
        }

        /** Whether a client still waits for the outcome. */
        default boolean isConnected() {
            return false;
        }
    }

    /** A session's owner record in the registry, as this node holds it. */
    interface Registration {
        void record(String user, long expiry, @Nullable Will will);

        /** Runs {@code publish} on the shard, unless another node took the will from the record. */
        void claim(long expiry, Will will, WillPublisher publish);

        /** Whether a due will, or the news that the session is stored, waits for the registry. */
        boolean isClaiming();

        /** Call while {@link #isClaiming}; replaces the listener of an earlier connection. */
        void awaitClaims(ClaimListener listener);

        /** Whether other nodes may have read that will from the record. */
        boolean hasExposed(Will will);

        /** Whether no write is pending. */
        boolean isSettled();
    }
}
