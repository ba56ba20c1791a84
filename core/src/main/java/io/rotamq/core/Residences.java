package io.rotamq.core;

import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.Luggage;
import io.rotamq.core.durable.SessionRecord;
import io.rotamq.core.durable.SessionRecord.Custody;
import io.rotamq.core.port.Counter;
import io.rotamq.core.session.Footprint;
import io.rotamq.core.session.PlainRoutes;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Timers;
import io.rotamq.core.share.Archive;
import io.rotamq.core.strategy.Publisher;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of one shard: creation, takeover, loss of the connection, will delay, expiry, end.
 * Owned by the shard.
 */
final class Residences {
    private final Shard shard;
    private final Node node;
    private final PlainRoutes plain;
    private final Timers timers;
    private final Map<String, Residence> byClientId = new HashMap<>();

    /** How many sessions of a client have ended, but might be there again after a crash. */
    private final Map<String, Integer> ending = new HashMap<>();

    Residences(Shard shard, Node node, PlainRoutes plain, Timers timers) {
        this.shard = shard;
        this.node = node;
        this.plain = plain;
        this.timers = timers;
    }

    /** What a CONNECT found. */
    record Entry(Residence residence, boolean present) {}

    /** The session of a client on this shard. */
    @Nullable Residence find(String clientId) {
        return byClientId.get(clientId);
    }

    int size() {
        return byClientId.size();
    }

    /**
     * Gives the client its session: the stored one, or with clean start, or when there is none, a
     * new one. A live connection of the same client identifier is closed [MQTT-3.1.4-3]. Null if
     * there is no memory for a session, or for the will.
     */
    @Nullable Entry enter(String clientId, boolean cleanStart, @Nullable Will will, Client client) {
        Residence residence = byClientId.get(clientId);
        Residence before = residence;
        if (residence != null) {
            // The name stays with this shard, whatever becomes of the old session.
            residence.nameKept = true;
            displace(residence);
            if (cleanStart) {
                end(residence);
            }
            residence.nameKept = false;
            residence = byClientId.get(clientId);
        }
        boolean present = residence != null;
        Residence entered = residence != null ? residence : create(clientId);
        if (entered == null) {
            release(clientId);
            return null;
        }
        if (!entered.session.footprint().replaceWill(will)) {
            if (present) {
                entered.session.abandon();
            } else {
                end(entered);
            }
            return null;
        }
        if (before != null && !present) {
            entered.session.relocation().follows(before.session);
        }
        entered.client = client;

        entered.cancelExpiry();
        entered.takePendingWill();
        if (present) {
            shard.meter().count(Counter.SESSIONS_RESUMED);
        }
        return new Entry(entered, present);
    }

    /** Its client, if it is there, is told that it has connected again. */
    void displace(Residence residence) {
        if (residence.client != null) {
            shard.meter().count(Counter.TAKEOVERS);
            residence.client.displaced();
        }
    }

    private @Nullable Residence create(String clientId) {
        Footprint footprint = Footprint.of(clientId, node.sessionMemory());
        return footprint == null ? null : create(clientId, footprint);
    }

    private Residence create(String clientId, Footprint footprint) {
        Residence created =
                new Residence(new Session(clientId, shard.port(), node.routes(), plain, footprint));
        byClientId.put(clientId, created);
        shard.meter().count(Counter.SESSIONS_CREATED);
        return created;
    }

    /**
     * The connection of a client is gone.
     *
     * @param will what is to be published for it; null after a normal disconnection
     * @param takenOver whether the same client is connecting again: nothing is redispatched
     */
    void leave(Residence residence, @Nullable Will will, boolean takenOver) {
        Session session = residence.session;
        residence.client = null;
        if (will == null) {
            session.footprint().replaceWill(null);
        }
        if (session.expiryInterval() == 0) {
            residence.pendingWill = will;
            end(residence);
            return;
        }
        if (takenOver) {
            session.suspend();
        } else if (session.isOnline()) {
            session.detach();
        } else {
            // Its CONNACK was never sent; the one before it was taken over.
            session.abandon();
        }
        session.state().away(shard.wallMillis(), will);
        scheduleWill(residence, will);
        session.state().will(residence.pendingWill);
        if (will == null) {
            tell(residence, null);
        }
        scheduleExpiry(residence, 0);
    }

    private void scheduleExpiry(Residence residence, long elapsed) {
        long expiry = residence.session.expiryInterval();
        if (expiry != Session.NEVER) {
            long at = shard.now() + expiry * 1_000 - elapsed;
            residence.expiryTimer = timers.schedule(at, () -> end(residence));
        }
    }

    /** The client is there, with a Session Expiry Interval in seconds. */
    void entered(Residence residence, long expiry, @Nullable Will will) {
        residence.session.state().connected(expiry, will);
        tell(residence, will);
    }

    /** A session that was stored; its client is away. */
    Residence restore(SessionRecord record) {
        String clientId = record.clientId();
        Footprint footprint = Footprint.restored(clientId, node.sessionMemory());
        Residence restored =
                new Residence(new Session(clientId, shard.port(), node.routes(), plain, footprint));
        restored.session.restoration().restore(node.cluster() == null ? record.here() : record);
        byClientId.put(clientId, restored);
        Will will = record.will();
        if (will != null) {
            footprint.restore(will);
            restored.pendingWill = will;
        }
        return restored;
    }

    /**
     * Time goes on for a restored session: what passed since its client went away counts, and a
     * client that was there when the process ended has gone now.
     *
     * @param lost what follows from the loss of its connection
     */
    void resume(Residence residence, Runnable lost) {
        Session session = residence.session;
        boolean wasThere = residence.away() == SessionRecord.CONNECTED;
        long wall = shard.wallMillis();
        long elapsed = wasThere ? 0 : Math.max(0, wall - residence.away());

        long expiry = session.expiryInterval();
        if (expiry != Session.NEVER && expiry * 1_000 <= elapsed) {
            end(residence);
            lost.run();
            return;
        }
        if (wasThere) {
            session.state().away(wall, residence.pendingWill);
        }
        lost.run();
        Will will = residence.pendingWill;
        if (will != null && will.delay() * 1_000 <= elapsed) {
            publishPendingWill(residence);
        } else if (will != null) {
            long at = shard.now() + will.delay() * 1_000 - elapsed;
            residence.willTimer = timers.schedule(at, () -> publishPendingWill(residence));
        }
        if (wasThere) {
            session.state().will(residence.pendingWill);
        }
        scheduleExpiry(residence, elapsed);
    }

    /**
     * Takes a session out of those that clients can enter; its client is told that it connected
     * elsewhere. It stays subscribed, so that what comes for it is not lost.
     */
    void evict(Residence residence) {
        displace(residence);
        residence.cancelExpiry();
        residence.takePendingWill();
        byClientId.remove(residence.session.clientId());
        release(residence.session.clientId());
    }

    /** An evicted session as another node needs it to go on with it. */
    Luggage pack(Residence residence) {
        return residence
                .session
                .relocation()
                .pack(node.ports().clock(), residence.pendingWill, node.horizon());
    }

    /** A session is wanted by another node, which starts anew. */
    void dismiss(Residence residence) {
        displace(residence);
        end(residence);
    }

    /** Whether memory and disk have room for the sessions of others. */
    boolean hasRoom() {
        return shard.canStore()
                && !node.sessionMemory().isExhausted()
                && !node.memory().isExhausted();
    }

    /** All sessions of this shard. */
    List<Residence> all() {
        return List.copyOf(byClientId.values());
    }

    /** The plain messages that wait in an evicted session. */
    Luggage packRest(Residence residence, Custody custody) {
        return residence.session.relocation().packRest(node.ports().clock(), custody);
    }

    /** The other node has the session. */
    void moved(Residence residence) {
        residence.session.footprint().replaceWill(null);
        residence.session.relocation().depart();
    }

    /** The other node does not have it, and went on without: the session is over. */
    void stranded(Residence residence) {
        Session session = residence.session;
        session.end();
        session.footprint().replaceWill(null);
        session.state().erase();
    }

    /**
     * Goes on with a session that another node packed, whatever the bounds: there is no other place
     * for it any more.
     */
    Residence unpack(Luggage luggage) {
        SessionRecord record = luggage.session();
        Residence residence =
                create(
                        record.clientId(),
                        Footprint.restored(record.clientId(), node.sessionMemory()));
        Session session = residence.session;

        if (record.will() != null) {
            session.footprint().restore(record.will());
            residence.pendingWill = record.will();
        }

        session.relocation().unpack(luggage, node.ports().clock(), shard.port()::nextArrival);

        return residence;
    }

    /** What came for a session after it was packed. */
    void unpackRest(Residence residence, Luggage luggage) {
        residence
                .session
                .relocation()
                .unpackRest(luggage, node.ports().clock(), shard.port()::nextArrival);
    }

    private void scheduleWill(Residence residence, @Nullable Will will) {
        if (will == null) {
            return;
        }
        residence.pendingWill = will;
        if (will.delay() == 0) {
            publishPendingWill(residence);
        } else {
            long at = shard.now() + will.delay() * 1_000;
            residence.willTimer = timers.schedule(at, () -> publishPendingWill(residence));
        }
    }

    /** Ends a session, whoever wants it; a will that waits is published now. */
    void end(Residence residence) {
        Session session = residence.session;
        if (session.hasEnded()) {
            return;
        }
        byClientId.remove(session.clientId());
        residence.cancelExpiry();
        Will will = shard.relocations() == null ? residence.takePendingWill() : null;
        SessionRecord apart = will == null ? null : setApart(residence, will);
        session.end();
        if (apart == null) {
            publishPendingWill(residence);
        } else {
            publish(apart);
        }
        session.footprint().replaceWill(null);
        session.state().erase();
        if (session.isDurable()) {
            ending.merge(session.clientId(), 1, Integer::sum);
            shard.afterCommit(new Ending(session.clientId()));
        } else if (!residence.nameKept) {
            ended(session.clientId());
        }
    }

    /** Gives up the name of a client and its ownership, unless it has a session here. */
    void ended(String clientId) {
        Relocations relocations = shard.relocations();
        if (release(clientId) && relocations != null) {
            relocations.ended(clientId);
        }
    }

    /** A session that has ended can not come back any more. */
    private final class Ending implements Journal.Action {
        private final String clientId;

        Ending(String clientId) {
            this.clientId = clientId;
        }

        @Override
        public void committed() {
            ending.computeIfPresent(clientId, (id, count) -> count > 1 ? count - 1 : null);
            ended(clientId);
        }

        @Override
        public void failed() {
            committed();
        }
    }

    /** Whether a client must not be told yet that it has no session. */
    boolean isEnding(String clientId) {
        return ending.containsKey(clientId);
    }

    /**
     * The name of a client is anybody's, unless it has a session here, or one that is on its way to
     * here, or one of which the end is not safe: another shard could tell the client of a new one
     * before a crash that undoes the end.
     */
    boolean release(String clientId) {
        Relocations relocations = shard.relocations();
        boolean awaited = relocations != null && relocations.isAwaited(clientId);
        if (awaited || byClientId.containsKey(clientId) || ending.containsKey(clientId)) {
            return false;
        }
        node.release(clientId);
        return true;
    }

    /** An operator removes a session. */
    void kick(String clientId) {
        Residence residence = byClientId.get(clientId);
        if (residence == null) {
            return;
        }
        if (residence.client != null) {
            residence.client.shut(
                    ReasonCode.ADMINISTRATIVE_ACTION, "the session was removed by an operator");
        }
        end(residence);
    }

    void publishPendingWill(Residence residence) {
        Will will = residence.takePendingWill();
        if (will == null) {
            return;
        }
        residence.session.footprint().replaceWill(null);
        Relocations relocations = shard.relocations();
        if (relocations == null) {
            publish(will, residence);
        } else {
            relocations.claimWill(residence, will, () -> publish(will, residence));
        }
    }

    private void publish(Will will, Residence residence) {
        SessionRecord apart = setApart(residence, will);
        if (!residence.session.hasEnded() && residence.away() != SessionRecord.CONNECTED) {
            residence.session.state().will(residence.pendingWill);
        }
        publish(apart);
    }

    /**
     * Gives a will that is about to be published a record of its own, until it is stored where it
     * has to be: what becomes of its session meanwhile, and a crash, must not take it. The record
     * of the session without it, or the end of that, is to be written next, and goes with this.
     */
    private SessionRecord setApart(Residence residence, Will will) {
        Session session = residence.session;
        Archive archive = will.qos() > 0 && session.isDurable() ? shard.archive() : null;
        long number = archive == null ? 0 : archive.numbers().next();
        SessionRecord apart =
                SessionRecord.ofWill(number, session.clientId(), shard.wallMillis(), will);
        if (archive != null) {
            apart.put(archive.journal().record());
        }
        return apart;
    }

    /** Publishes a will that was set apart, maybe by the process before this one. */
    void publish(SessionRecord apart) {
        Archive archive = apart.id() == 0 ? null : shard.archive();
        shard.publishWill(
                Objects.requireNonNull(apart.will()),
                new Publisher(apart.clientId()),
                () -> {
                    if (archive != null) {
                        SessionRecord.deleteWill(archive.journal().record(), apart.id());
                    }
                });
    }

    /** Tells the other nodes how the session is. */
    private void tell(Residence residence, @Nullable Will will) {
        Relocations relocations = shard.relocations();
        if (relocations != null) {
            relocations.recorded(residence, will);
        }
    }
}
