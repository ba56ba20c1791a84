package io.rotamq.core.session.lifecycle;

import io.rotamq.core.connection.client.Disconnection;
import io.rotamq.core.connection.ratelimit.RateStatus;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.core.publish.SessionCommits;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.lifecycle.ClusterSessions.Registration;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.mqtt.Will;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A session with its connection, delayed will, timers and ownership. Owned by its shard. */
public final class SessionEntry {
    private final Session session;
    private final SessionCommits commits;

    @Nullable AttachedClient client;
    @Nullable Will pendingWill;
    @Nullable Timer willTimer;
    @Nullable Timer expiryTimer;

    /** The id of the record that holds the will of a clean session; 0 if there is none. */
    long storedWill;

    /** Set during a takeover, when the client identifier must stay with this shard. */
    boolean keepsClientId;

    /** Whether its latest CONNECT had {@link LostSubscriptions#RESUBSCRIBES}. */
    boolean resubscribes;

    /** See {@link Login}. */
    long credentialVersion;

    /** Set while deliveries of a revoked subscription may still be in flight. */
    boolean checkOnDisconnect;

    /** Wall-clock milliseconds; 0 if the client has not connected to this process. */
    long connectedAt;

    @Nullable Disconnection lastDisconnection;
    @Nullable DropCount drops;

    private @Nullable Registration registration;
    private @Nullable Runnable deferredWillClaim;
    private @Nullable Will deferredWill;
    private boolean superseded;
    private Snapshots snapshots = Snapshots.NONE;

    /** Which snapshot of a frozen session another node may have. */
    public enum Snapshots {
        NONE,
        LATEST,
        UNKNOWN
    }

    SessionEntry(Session session) {
        this.session = session;
        this.commits = new SessionCommits(session);
    }

    public Session session() {
        return session;
    }

    /** See {@link SessionUser#of}. */
    public String user() {
        return SessionUser.of(session().identity());
    }

    public String clientId() {
        return session.clientId();
    }

    public SessionCommits commits() {
        return commits;
    }

    /** Null while offline. */
    public @Nullable AttachedClient client() {
        return client;
    }

    /** The will to publish if this node is lost. */
    public @Nullable Will will() {
        return client == null ? pendingWill : client.will();
    }

    /** The will whose delay is running. */
    public @Nullable Will pendingWill() {
        return pendingWill;
    }

    /** Cancels the delayed will and returns it. */
    public @Nullable Will takePendingWill() {
        Will will = pendingWill;
        pendingWill = null;
        cancelWillTimer();
        return will;
    }

    void cancelWillTimer() {
        if (willTimer != null) {
            willTimer.cancel();
            willTimer = null;
        }
    }

    void cancelExpiry() {
        if (expiryTimer != null) {
            expiryTimer.cancel();
            expiryTimer = null;
        }
    }

    /** Whether it has neither a connection nor a timer. */
    public boolean isIdle() {
        return client == null && expiryTimer == null && willTimer == null;
    }

    /** Wall-clock milliseconds, or {@link SessionRecord#CONNECTED}. */
    public long offlineSince() {
        return session.state().record().offlineSince();
    }

    /** Whether another node may have a copy of the session. */
    public MigrationState migrationState() {
        return session.state().record().migrationState();
    }

    public void migrationState(MigrationState migrationState) {
        session.transfer().migrationState(migrationState, pendingWill);
    }

    /** Null on a standalone node, and for a recovered session until the registry answers. */
    public @Nullable Registration registration() {
        return registration;
    }

    public void registration(@Nullable Registration current) {
        registration = current;
    }

    /** Keeps the claim of a will that fell due before the session was registered. */
    public void deferWillClaim(Will will, Runnable claim) {
        deferredWill = will;
        deferredWillClaim = claim;
    }

    public @Nullable Will deferredWill() {
        return deferredWill;
    }

    public @Nullable Runnable takeDeferredWillClaim() {
        Runnable claim = deferredWillClaim;
        deferredWillClaim = null;
        deferredWill = null;
        return claim;
    }

    /** Whether another node has become the owner, which makes this copy stale. */
    public boolean isSuperseded() {
        return superseded;
    }

    public void superseded(boolean stale) {
        superseded = stale;
    }

    public Snapshots snapshots() {
        return snapshots;
    }

    public void snapshots(Snapshots sent) {
        snapshots = sent;
    }

    /** When its latest connection began, in wall-clock milliseconds; 0 if that is unknown. */
    public long connectedAt() {
        return connectedAt;
    }

    /** Null if no connection to this process has ended. */
    public @Nullable Disconnection lastDisconnection() {
        return lastDisconnection;
    }

    /** The messages for this client that were dropped here, by reason. */
    public Map<String, Long> drops() {
        return DropCount.byLabel(drops);
    }

    /** Whether a rate limit has just slowed its client. */
    public boolean isRateLimited() {
        RateStatus rate = client == null ? null : client.rateStatus();
        return rate != null && rate.slowed();
    }
}
