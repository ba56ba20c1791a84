package io.rotamq.core.session.lifecycle;

import io.rotamq.core.connection.client.Disconnection;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.Operation;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.session.AckHandler;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.presence.ShardPresence;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Opens, takes over, expires and ends the sessions of one shard. Owned by the shard. */
public final class SessionLifecycle {
    /** Sessions and queued messages checked per task, so that a reload does not stall the loop. */
    private static final int REAUTHORIZE_BATCH = 1_000;

    private final EventLoop loop;
    private final SessionDirectory directory;
    private final SessionFactory factory;
    private final WillScheduler wills;
    private final SessionAuthorization authorization;
    private final Map<String, SessionEntry> entries = new HashMap<>();
    private final RecentRefusals refusals = new RecentRefusals();

    /** Per client, the number of ended sessions whose deletion is not committed. */
    private final Map<String, Integer> ending = new HashMap<>();

    private @Nullable ClusterSessions cluster;
    private @Nullable ShardPresence presence;

    public SessionLifecycle(
            EventLoop loop,
            SessionDirectory directory,
            SessionFactory factory,
            WillScheduler wills,
            SessionAuthorization authorization) {
        this.loop = loop;
        this.directory = directory;
        this.factory = factory;
        this.wills = wills;
        this.authorization = authorization;
        loop.meter().observe(new ClientActivity(entries, refusals, loop.clock()));
        wills.deferred.cancelIf(this::hasReturned);
    }

    /** A session that ended here may be followed by one on another shard or node. */
    private boolean hasReturned(String clientId) {
        if (cluster != null && cluster.hasWillElsewhere(clientId)) {
            return true;
        }
        SessionEntry entry = entries.get(clientId);
        int shard = directory.shardOf(clientId);
        return entry == null ? shard >= 0 && shard != loop.index() : entry.client != null;
    }

    /** A client's session, and the Session Present flag of its CONNACK. */
    public record Opened(SessionEntry entry, boolean present) {}

    /** Before the shard runs. */
    public void joinCluster(ClusterSessions sessions) {
        cluster = sessions;
        wills.joinCluster(sessions);
    }

    /** Null on a standalone node. */
    public @Nullable ClusterSessions cluster() {
        return cluster;
    }

    /** Switches presence events on, before the shard runs. */
    public void presence(ShardPresence events) {
        presence = events;
    }

    /** Null while presence events are off. */
    public @Nullable ShardPresence presence() {
        return presence;
    }

    public WillScheduler wills() {
        return wills;
    }

    public RecentRefusals refusals() {
        return refusals;
    }

    public @Nullable SessionEntry find(String clientId) {
        return entries.get(clientId);
    }

    public List<SessionEntry> all() {
        return List.copyOf(entries.values());
    }

    public int size() {
        return entries.size();
    }

    /** Whether memory and disk have room for other nodes' sessions. */
    public boolean hasRoom() {
        return loop.storage().canStore() && factory.hasMemory();
    }

    /**
     * Resumes or creates a client's session, closing its previous connection [MQTT-3.1.4-3]. Null
     * if there is no memory for the session or the will.
     */
    public @Nullable Opened open(
            Login login, boolean cleanStart, @Nullable Will will, AttachedClient client) {
        String clientId = login.identity().clientId();
        SessionEntry previous = entries.get(clientId);
        if (previous != null) {
            previous.keepsClientId = true;
            takeOver(previous, "from " + login.identity().connection().remoteAddress());
            if (cleanStart
                    || LostSubscriptions.needsNewSession(previous)
                    || Worker.isReplaceable(clientId)
                            && ReplaceableSessions.hasLostItsPlace(
                                    previous.session(), factory.routes())) {
                end(previous);
            }
            previous.keepsClientId = false;
        }
        SessionEntry existing = entries.get(clientId);
        boolean present = existing != null;
        SessionEntry entry = existing != null ? existing : factory.create(clientId);
        if (entry == null) {
            release(clientId);
            return null;
        }
        if (!present) {
            add(entry);
        }
        if (!entry.session().memory().replaceWill(will)) {
            if (present) {
                entry.session().abandon();
            } else {
                end(entry);
            }
            return null;
        }
        if (previous != null && !present) {
            entry.session().transfer().inheritDeduplication(previous.session());
        }
        Identity before = entry.session().identity();
        entry.client = client;
        entry.connectedAt = loop.clock().wallMillis();
        entry.credentialVersion = login.credentialVersion();
        entry.session().identify(login.identity());
        entry.cancelExpiry();
        entry.takePendingWill();
        if (present) {
            loop.meter().count(Counter.SESSIONS_RESUMED);
            authorization.checkSession(entry, before);
        }
        return new Opened(entry, present);
    }

    private void add(SessionEntry entry) {
        entries.put(entry.clientId(), entry);
        loop.meter().count(Counter.SESSIONS_CREATED);
    }

    /** Records a new connection, with the granted Session Expiry Interval in seconds. */
    public void connected(SessionEntry entry, long expiry, Connect connect) {
        Will will = connect.will();
        entry.resubscribes =
                connect.properties().userProperties().contains(LostSubscriptions.RESUBSCRIBES);
        entry.session().state().connected(expiry, will);
        if (cluster != null) {
            cluster.update(entry, will);
        }
    }

    /** Closes the session's connection, if it has one, with "session taken over". */
    public void takeOver(SessionEntry entry) {
        takeOver(entry, "at another node");
    }

    private void takeOver(SessionEntry entry, String where) {
        if (entry.client != null) {
            loop.meter().count(Counter.TAKEOVERS);
            loop.meter()
                    .refuse(
                            Operation.CONNECTION,
                            ReasonCode.SESSION_TAKEN_OVER,
                            entry.session().identity(),
                            "the same client identifier connected " + where);
            if (Worker.isReplaceable(entry.clientId())) {
                // Only the same process has this identifier, so no job has killed it.
                AckHandler.returnWithoutCost(entry.session());
            }
            entry.client.takenOver();
        }
    }

    /**
     * The session has lost its connection.
     *
     * @param will null after a normal DISCONNECT
     * @param takenOver whether the same client is connecting again, so nothing is redispatched
     */
    public void disconnected(
            SessionEntry entry, @Nullable Will will, boolean takenOver, Disconnection how) {
        entry.lastDisconnection = how;
        Session session = entry.session();
        entry.client = null;
        if (will == null) {
            session.memory().replaceWill(null);
        }
        entry.pendingWill = will;
        if (session.expiryInterval() == 0
                || !takenOver && LostSubscriptions.needsNewSession(entry)) {
            end(entry);
            return;
        }
        if (takenOver) {
            session.suspend();
        } else if (session.isOnline()) {
            session.detach();
        } else {
            // It took over another connection, and closed before its own CONNACK.
            session.abandon();
        }
        if (entry.checkOnDisconnect) {
            authorization.checkSession(entry);
        }
        session.state().disconnected(loop.clock().wallMillis(), will);
        wills.schedule(entry, 0);
        session.state().will(entry.pendingWill);
        if (will == null && cluster != null) {
            cluster.update(entry, null);
        }
        scheduleExpiry(entry, 0);
    }

    private void scheduleExpiry(SessionEntry entry, long elapsed) {
        long expiry = entry.session().expiryInterval();
        long deadline = loop.now() + expiry * 1_000 - elapsed;
        if (Worker.isReplaceable(entry.clientId())) {
            endWhenRedundant(entry, deadline);
        } else if (expiry != Session.NEVER) {
            entry.expiryTimer = loop.schedule(deadline, () -> end(entry));
        }
    }

    private void endWhenRedundant(SessionEntry entry, long deadline) {
        Runnable check =
                () -> {
                    if (loop.now() >= deadline
                            || ReplaceableSessions.isRedundant(entry.session(), factory.routes())) {
                        end(entry);
                    } else {
                        endWhenRedundant(entry, deadline);
                    }
                };
        entry.expiryTimer =
                loop.schedule(
                        Math.min(deadline, loop.now() + ReplaceableSessions.CHECK_MILLIS), check);
    }

    /** Adds a recovered session, offline and without timers. */
    public SessionEntry restore(SessionRecord record) {
        directory.claim(record.clientId(), loop.index());
        SessionEntry entry = factory.recreate(record);
        entry.session().restorer().restore(cluster == null ? record.asLocal() : record);
        entries.put(record.clientId(), entry);
        return entry;
    }

    /** Recreates a session that has moved, as if it were {@linkplain #evict evicted}. */
    public SessionEntry restoreMoved(SessionRecord record) {
        SessionEntry entry = factory.recreate(record);
        entry.session().restorer().restore(record);
        return entry;
    }

    /** Closes a session's connection and stops its timers. */
    public void suspend(SessionEntry entry) {
        takeOver(entry);
        entry.cancelExpiry();
        entry.cancelWillTimer();
    }

    /** Adds an empty session for another node's snapshot to be loaded into. */
    public SessionEntry adopt(SessionRecord record) {
        SessionEntry entry = factory.recreate(record);
        add(entry);
        return entry;
    }

    /**
     * Starts the timers of a recovered or migrated session. Time spent offline counts; a client
     * that was connected when the process ended counts as disconnected now.
     *
     * @param redispatch returns the lost connection's messages to their groups
     */
    public void resumeOffline(SessionEntry entry, Runnable redispatch) {
        Session session = entry.session();
        boolean wasConnected = entry.offlineSince() == SessionRecord.CONNECTED;
        long wall = loop.clock().wallMillis();
        long since = entry.offlineSince();
        long elapsed =
                wasConnected ? 0 : Math.max(0, wall - since - loop.clock().skippedSince(since));
        long expiry = session.expiryInterval();
        if (expiry != Session.NEVER && expiry * 1_000 <= elapsed) {
            end(entry);
            redispatch.run();
            return;
        }
        if (wasConnected) {
            session.state().disconnected(wall, entry.pendingWill);
        }
        redispatch.run();
        authorization.checkSession(entry);
        wills.schedule(entry, elapsed);
        if (wasConnected) {
            session.state().will(entry.pendingWill);
        }
        scheduleExpiry(entry, elapsed);
    }

    /**
     * Removes a session that moves to another node and stops its timers. It stays subscribed, so
     * that messages routed here meanwhile can be forwarded.
     */
    public void evict(SessionEntry entry) {
        suspend(entry);
        entries.remove(entry.clientId());
        release(entry.clientId());
    }

    /** Takes an evicted session back, without timers; false if the client has another by now. */
    public boolean reinstate(SessionEntry entry) {
        String clientId = entry.clientId();
        return directory.claim(clientId, loop.index()) == loop.index()
                && entry.equals(entries.computeIfAbsent(clientId, _ -> entry));
    }

    /** Ends a session that another node replaces with a new one. */
    public void discard(SessionEntry entry) {
        takeOver(entry);
        end(entry);
    }

    /** Ends an evicted session that its new owner did not take. */
    public void endEvicted(SessionEntry entry) {
        entry.session().end();
        erase(entry.session());
    }

    /** Checks all sessions after the users or rules have changed. */
    public void reauthorize(Runnable then) {
        reauthorize(List.copyOf(entries.keySet()).iterator(), then);
    }

    /** Checks one session, whose group has become durable. */
    public void reauthorize(String clientId) {
        reauthorize(List.of(clientId).iterator(), () -> {});
    }

    private void reauthorize(Iterator<String> clientIds, Runnable then) {
        for (int work = 0; work < REAUTHORIZE_BATCH && clientIds.hasNext(); work++) {
            SessionEntry entry = entries.get(clientIds.next());
            // A session offered to another node is checked where it resumes.
            if (entry != null && entry.migrationState() == SessionRecord.MigrationState.LOCAL) {
                work += entry.session().queued();
                authorization.checkLogin(entry);
                authorization.checkSession(entry);
                endIfEmptied(entry);
            }
        }
        if (clientIds.hasNext()) {
            loop.execute(() -> reauthorize(clientIds, then));
        } else {
            then.run();
        }
    }

    /** Ends an offline session that has lost its groups, and holds nothing else. */
    public void endIfEmptied(SessionEntry entry) {
        if (entry.client == null && LostSubscriptions.needsNewSession(entry)) {
            end(entry);
        }
    }

    /** An operator removes a session. */
    public void kick(String clientId) {
        SessionEntry entry = entries.get(clientId);
        if (entry == null) {
            return;
        }
        if (entry.client != null) {
            entry.client.disconnect(
                    ReasonCode.ADMINISTRATIVE_ACTION, "the session was removed by an operator");
        }
        end(entry);
    }

    /** Ends a session whose queue has no room left, so that its client sees the gap [MQTT 4.1]. */
    public void endFull(SessionEntry entry) {
        if (entry.client != null) {
            entry.client.disconnect(
                    ReasonCode.QUOTA_EXCEEDED,
                    "the session has ended, because its queue outgrew its quota: acknowledge"
                            + " faster, or raise storage.queues.max-bytes or limits.memory");
        }
        end(entry);
    }

    /** Ends the session; a delayed will is published now. */
    private void end(SessionEntry entry) {
        Session session = entry.session();
        if (session.hasEnded()) {
            return;
        }
        String clientId = entry.clientId();
        entries.remove(clientId);
        entry.cancelExpiry();
        Will will = cluster == null ? entry.takePendingWill() : null;
        SessionRecord detached = will == null ? null : wills.detach(entry, will);
        session.end();
        if (detached == null) {
            wills.publishPending(entry);
        } else {
            wills.publishDetached(detached);
        }
        erase(session);
        if (session.isDurable()) {
            ending.merge(clientId, 1, Integer::sum);
            loop.storage().afterCommit(Journal.Action.eitherWay(() -> deletionCommitted(clientId)));
        } else if (!entry.keepsClientId) {
            releaseOwnership(clientId);
        }
    }

    private static void erase(Session session) {
        session.memory().replaceWill(null);
        session.state().erase();
    }

    private void deletionCommitted(String clientId) {
        ending.computeIfPresent(clientId, (_, count) -> count > 1 ? count - 1 : null);
        releaseOwnership(clientId);
    }

    /** Whether a crash could bring back an ended session, so Session Present 0 has to wait. */
    public boolean isEnding(String clientId) {
        return ending.containsKey(clientId);
    }

    /** Like {@link #release}, and also gives up the session in the cluster. */
    public void releaseOwnership(String clientId) {
        if (release(clientId) && cluster != null) {
            cluster.ended(clientId);
        }
    }

    /**
     * Frees a client identifier for other shards, unless its session is here, is being acquired or
     * {@link #isEnding}.
     */
    public boolean release(String clientId) {
        boolean acquiring = cluster != null && cluster.isAcquiring(clientId);
        if (acquiring || entries.containsKey(clientId) || isEnding(clientId)) {
            return false;
        }
        directory.release(clientId);
        return true;
    }
}
