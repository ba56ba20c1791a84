package io.rotamq.core;

import io.rotamq.core.durable.Luggage;
import io.rotamq.core.link.Frame;
import io.rotamq.core.owner.Entrances;
import io.rotamq.core.owner.Entrances.Entrance;
import io.rotamq.core.owner.Entrances.Wish;
import io.rotamq.core.owner.OwnerRecord;
import io.rotamq.core.owner.Owners;
import io.rotamq.core.owner.Ownership;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.registry.Responsible;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Timers.Timer;
import io.rotamq.core.strategy.Publisher;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of one shard as the other nodes see them: which this node owns, which it is about to
 * get from another, which another has got. Owned by the shard.
 *
 * <p>A session is owned by the registry's word; the revision of that is its epoch. A CONNECT waits
 * until its node owns the session, and until the node that had it has sent it, if that is to be
 * reached. That one keeps what it sent until it hears that the session goes on.
 */
final class Relocations {
    /** How long messages may come both here and where a session was before, in milliseconds. */
    private static final long MEETING = 10_000;

    private static final long ASK_AGAIN = 100;

    /** How often it is looked whether a stream has opened. */
    private static final long SOON = 50;

    private final Shard shard;
    private final RelocationDesk desk;

    /** What this node owns by the registry's word. */
    private final Map<String, Ownership> owned = new HashMap<>();

    private final Entrances entrances;

    /** Sessions asked of other nodes, by request. */
    private final Map<Long, Taking> takings = new HashMap<>();

    /** What other nodes want of sessions that are on their way to here. */
    private final Map<String, List<Wanted>> late = new HashMap<>();

    private record Wanted(String from, Frame.Take take) {}

    private final Departures departures;
    private final Handovers handovers;

    Relocations(Shard shard, RelocationDesk desk) {
        this.shard = shard;
        this.desk = desk;
        this.departures = new Departures(shard, desk, this::takeRest);
        this.entrances = new Entrances(shard::execute, desk.owners(), new Outcome());
        this.handovers = new Handovers(shard, desk, this);
    }

    /** What came for a client where its session was before; false if the session is not here. */
    private boolean takeRest(Luggage luggage) {
        Residence residence = shard.residences().find(luggage.session().clientId());
        if (residence == null) {
            return false;
        }
        shard.residences().unpackRest(residence, luggage);
        return true;
    }

    /**
     * The same for another shard, where the session was before; {@code otherwise} if it is gone.
     */
    void takeRest(Luggage luggage, Runnable otherwise) {
        if (!takeRest(luggage)) {
            otherwise.run();
        }
    }

    /** Sessions that other nodes hand over. */
    Handovers handovers() {
        return handovers;
    }

    /** Sessions that leave this node. */
    Departures departures() {
        return departures;
    }

    /** A node that was asked for a session. */
    private record Taking(Search search, String from, List<Luggage.Item> items, Timer timer) {}

    RelocationDesk desk() {
        return desk;
    }

    /** Whether a CONNECT need not wait. */
    boolean owns(String clientId) {
        Ownership ownership = owned.get(clientId);
        return ownership != null && !ownership.isLost() && !entrances.has(clientId);
    }

    /** Whether a CONNECT waits for the session. */
    boolean isAwaited(String clientId) {
        return entrances.has(clientId);
    }

    /**
     * Gets the session of a client that connects.
     *
     * @param clean whether what another node has of it is not wanted
     */
    void acquire(String clientId, OwnerRecord wanted, boolean clean, Entrance entrance) {
        entrances.acquire(clientId, wanted, clean ? Wish.CLEAN : Wish.ALL, entrance);
    }

    /** Gets a session that a node hands over, unless somebody else has got it. */
    void inherit(
            String clientId, OwnerRecord wanted, String from, long process, Entrance entrance) {
        entrances.inherit(clientId, wanted, from, process, entrance);
    }

    /** What the registry says of attempts to own sessions. */
    private final class Outcome implements Entrances.Outcome {
        @Override
        public void owned(
                String clientId,
                OwnerRecord wanted,
                long epoch,
                @Nullable OwnerRecord before,
                Wish wish) {
            acquired(clientId, wanted, epoch, before, wish);
        }

        @Override
        public void refused(String clientId, String reason) {
            refuse(clientId, reason);
        }
    }

    private void acquired(
            String clientId,
            OwnerRecord wanted,
            long epoch,
            @Nullable OwnerRecord before,
            Wish wish) {
        owned.put(
                clientId,
                new Ownership(
                        clientId, wanted, epoch, desk.owners(), shard::execute, this::schedule));
        if (before == null || before.node().equals(desk.self())) {
            desk.bequests().execute(clientId);
        }
        answerLate(clientId);
        Residence stored = shard.residences().find(clientId);
        if (wish == Wish.NOTHING && before != null && stored != null && before.will() == null) {
            stored.willIsOthers = true;
        }
        if (before == null || wish == Wish.NOTHING) {
            open(clientId, false);
            return;
        }
        long deadline = shard.now() + desk.settings().takeoverWait();
        Search search =
                Search.of(
                        clientId,
                        before,
                        wish == Wish.CLEAN,
                        epoch,
                        desk.self(),
                        stored != null,
                        deadline);
        if (!seek(search)) {
            goWithout(search);
        }
    }

    private void seekOn(Search search) {
        if (!seek(search)) {
            goWithout(search);
        }
    }

    /** Asks the next node that may have a session; false if there is none to be reached. */
    private boolean seek(Search search) {
        for (String place = search.places().poll(); place != null; place = search.places().poll()) {
            long id = desk.request(shard.index());
            Frame.Take take = new Frame.Take(id, search.clientId(), search.epoch(), search.clean());
            if (desk.isExpected(place) && shard.now() < search.deadline()) {
                search.places().addFirst(place);
                schedule(SOON, () -> seekOn(search));
                return true;
            }
            if (desk.isReachable(place) && desk.send(place, take)) {
                Timer timer = schedule(desk.settings().takeoverWait(), () -> goWithout(id));
                takings.put(id, new Taking(search, place, new ArrayList<>(), timer));
                return true;
            }
        }
        return false;
    }

    /** The node that had the session does not answer: its client is served all the same. */
    private void goWithout(long id) {
        Taking taking = takings.remove(id);
        if (taking != null) {
            taking.timer().cancel();
            goWithout(taking.search());
        }
    }

    private void goWithout(Search search) {
        Will will = search.will(desk.self());
        if (will != null) {
            shard.publishWill(will, new Publisher(search.clientId()));
        }
        open(search.clientId(), true);
    }

    /** A piece of a session that was asked for. */
    void session(String from, Frame.Session piece) {
        Taking taking = takings.get(piece.id());
        if (taking == null) {
            if (piece.last() && piece.present()) {
                handovers.answer(from, piece.id(), piece.clientId(), Frame.Verdict.NOT_OWNER);
            }
            return;
        }
        taking.items().addAll(piece.items());
        taking.timer().cancel();
        if (!piece.last()) {
            // As long as it is coming it is waited for.
            Timer timer = schedule(desk.settings().takeoverWait(), () -> goWithout(piece.id()));
            takings.put(piece.id(), new Taking(taking.search(), from, taking.items(), timer));
            return;
        }
        takings.remove(piece.id());
        if (!piece.present() && seek(taking.search())) {
            return;
        }
        if (!taking.items().isEmpty()) {
            Luggage luggage = Luggage.read(taking.items());
            if (luggage == null) {
                handovers.answer(from, piece.id(), piece.clientId(), Frame.Verdict.NOT_OWNER);
            } else {
                unpack(from, piece.id(), luggage);
            }
        }
        open(piece.clientId(), true);
    }

    @Nullable Residence unpack(String from, long id, Luggage luggage) {
        long since = shard.written();
        String clientId = luggage.session().clientId();
        Residence taken = shard.residences().unpack(luggage);
        if (taken == null) {
            handovers.answer(from, id, clientId, Frame.Verdict.NOT_OWNER);
        } else {
            meets(taken.session);
            shard.announced(
                    since,
                    taken.session,
                    () -> handovers.answer(from, id, clientId, Frame.Verdict.ACCEPTED));
        }
        return taken;
    }

    /** For a while its messages may come both here and where its client was before. */
    private void meets(Session session) {
        session.relocation().meets();
        schedule(MEETING, () -> session.relocation().settled());
    }

    /** A session of this node begins anew. */
    void follows(Session before, Session session) {
        if (session.relocation().follows(before)) {
            schedule(MEETING, () -> session.relocation().settled());
        }
    }

    /**
     * @param elsewhere whether the client had a session before, of which messages may come after it
     */
    private void open(String clientId, boolean elsewhere) {
        entrances.open(clientId);
        Residence entered = shard.residences().find(clientId);
        if (entered != null && elsewhere) {
            meets(entered.session);
        }
        if (entered == null) {
            // Nobody entered: its client is gone again.
            ended(clientId);
            shard.residences().forgo(clientId);
        } else {
            // The will of a client that is gone before it entered is not to stay in the registry.
            recorded(entered.session, entered.will());
        }
        catchUp(clientId);
    }

    /** What others wanted meanwhile; and somebody may have been faster than this node's answer. */
    private void catchUp(String clientId) {
        answerLate(clientId);
        Owners.Known owner = desk.owners().owner(clientId);
        if (owner != null && !owner.node().equals(desk.self())) {
            superseded(clientId, owner);
        }
    }

    private void answerLate(String clientId) {
        List<Wanted> wanted = late.remove(clientId);
        if (wanted != null) {
            wanted.forEach(each -> take(each.from(), each.take()));
        }
    }

    private void refuse(String clientId, String reason) {
        entrances.refuse(clientId, reason);
        if (shard.residences().find(clientId) == null) {
            shard.residences().forgo(clientId);
        }
        catchUp(clientId);
    }

    /** How a session is that this node owns. */
    void recorded(Session session, @Nullable Will will) {
        Ownership ownership = owned.get(session.clientId());
        if (ownership != null) {
            ownership.record(desk.record(session.expiryInterval(), will));
        }
    }

    /** Publishes a will, unless another node does; {@code publish} runs on this shard. */
    void claimWill(Residence residence, Runnable publish) {
        Session session = residence.session;
        Ownership ownership = owned.get(session.clientId());
        if (residence.willIsOthers) {
            return;
        }
        if (ownership != null) {
            ownership.claim(
                    desk.record(session.expiryInterval(), null),
                    desk.bequests().add(session.clientId(), shard::execute, publish));
        } else if (entrances.has(session.clientId()) || !desk.owners().isTold()) {
            // A session that was stored: others may have done it while this node was away.
            schedule(ASK_AGAIN, () -> claimWill(residence, publish));
        } else {
            publish.run();
        }
    }

    /** A session is over, its will claimed before; or nobody entered it. */
    void ended(String clientId) {
        Ownership ownership = owned.remove(clientId);
        if (ownership != null) {
            ownership.release();
        }
    }

    /**
     * Another node owns a session, and wants it. From now on its will is this node's to publish:
     * the other leaves that to it.
     */
    void take(String from, Frame.Take take) {
        Ownership ownership = owned.get(take.clientId());
        boolean newer = ownership != null && ownership.epoch() > take.epoch();
        boolean awaited = entrances.has(take.clientId());
        if (awaited && !newer) {
            // It is on its way to here: what becomes of it is known then.
            late.computeIfAbsent(take.clientId(), id -> new ArrayList<>())
                    .add(new Wanted(from, take));
            return;
        }
        desk.bequests().execute(take.clientId());
        if (newer && !awaited) {
            desk.send(from, Departures.nothing(take));
            return;
        }
        if (!newer) {
            owned.remove(take.clientId());
        }
        // If it is newer the other was the owner before: this node asks it in turn, and gets all.
        departures.take(from, take);
    }

    /**
     * The node goes down: sessions that outlive their connections go to the others. Their clients
     * are gone already.
     */
    void handOver() {
        List<String> others =
                desk.liveNodes().stream()
                        .filter(node -> !node.equals(desk.self()) && desk.isReachable(node))
                        .toList();
        for (Residence residence : shard.residences().all()) {
            String clientId = residence.session.clientId();
            boolean stays = residence.client != null || entrances.has(clientId);
            if (!others.isEmpty() && !stays && residence.session.expiryInterval() > 0) {
                desk.bequests().execute(clientId);
                departures.handOver(residence, Responsible.of(clientId, others));
            }
        }
    }

    /** Whether nothing is on its way from here or to here. */
    boolean isAtRest() {
        return entrances.isEmpty() && late.isEmpty() && departures.isAtRest();
    }

    /** Another node owns a session of this shard; it may ask for it at once. */
    void superseded(String clientId, Owners.Known owner) {
        Ownership ownership = owned.get(clientId);
        Residence residence = shard.residences().find(clientId);
        if (residence == null
                || entrances.has(clientId)
                || (ownership != null && ownership.epoch() >= owner.epoch())) {
            return;
        }
        boolean asks = desk.isReachable(owner.node()) || desk.isExpected(owner.node());
        long wait = asks ? 2 * desk.settings().takeoverWait() : 0;
        schedule(wait, () -> fence(clientId, residence));
    }

    /**
     * The session is another node's, which went on without what is here: its groups get back what
     * is theirs, and the client what waits for it.
     */
    private void fence(String clientId, Residence residence) {
        Owners.Known now = desk.owners().owner(clientId);
        boolean still = shard.residences().find(clientId) == residence;
        if (!still || now == null || now.node().equals(desk.self())) {
            return;
        }
        owned.remove(clientId);
        desk.bequests().forget(clientId);
        residence.willIsOthers = true;
        if (residence.session.expiryInterval() == 0) {
            shard.residences().dismiss(residence);
            return;
        }
        Luggage plain = shard.residences().surrender(residence);
        if (plain != null && desk.isReachable(now.node())) {
            departures.send(now.node(), plain);
        } else if (plain != null) {
            shard.meter().drop(DropReason.SESSION_ENDED, plain.deliveries().size());
        }
        shard.residences().stranded(residence);
    }

    /** All that is known of owners was replaced: what this node has is compared with it. */
    void reconcile() {
        for (Residence residence : shard.residences().all()) {
            String clientId = residence.session.clientId();
            Owners.Known owner = desk.owners().owner(clientId);
            Ownership ownership = owned.get(clientId);
            if (entrances.has(clientId)) {
                continue;
            }
            if (owner != null && !owner.node().equals(desk.self())) {
                superseded(clientId, owner);
            } else if (ownership == null || owner == null) {
                claim(residence);
            }
        }
    }

    /** A session that was stored here, or whose record was lost, is this node's still. */
    private void claim(Residence residence) {
        Session session = residence.session;
        OwnerRecord wanted = desk.record(session.expiryInterval(), residence.will());
        String clientId = session.clientId();
        entrances.claim(clientId, wanted);
    }

    /** What was asked of a node that is gone is never answered. */
    void dead(String peer) {
        for (Map.Entry<Long, Taking> entry : List.copyOf(takings.entrySet())) {
            if (entry.getValue().from().equals(peer)) {
                goWithout(entry.getKey());
            }
        }
        handovers.dead(peer);
        departures.dead(peer);
    }

    private Timer schedule(long millis, Runnable action) {
        return shard.timerQueue().schedule(shard.now() + millis, action);
    }
}
