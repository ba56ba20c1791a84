package io.rotamq.core;

import io.rotamq.core.durable.Luggage;
import io.rotamq.core.link.Frame;
import io.rotamq.core.owner.Owners;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.session.Timers.Timer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The sessions of one shard that go to other nodes: what was sent stays here until the other node
 * says that it has it. Owned by the shard.
 */
final class Departures {
    /** Bytes of a session that go in one frame. */
    private static final int PIECE = 256 * 1_024;

    /**
     * How long a session is kept that nobody says to have, in milliseconds: large ones take their
     * time.
     */
    private static final long PATIENCE = 30_000;

    /** How often something is sent again that is not answered, in milliseconds. */
    private static final long REPEAT = 1_000;

    /** How long messages are taken for a session that is elsewhere already, in milliseconds. */
    private static final long LINGER = 500;

    /** Tells identifiers of this node's requests from those that it answers. */
    private static final long HANDOVER = 1L << 62;

    /** How long something takes that is under way, in milliseconds. */
    private static final long SOON = 100;

    private static final int REPEATS = 30;

    private final Shard shard;
    private final RelocationDesk desk;
    private final Predicate<Luggage> here;

    /** Sessions that were sent, and are kept until another node has them. */
    private final Map<String, Departing> departing = new HashMap<>();

    /** By request: those that came back, and left again, before that node said to have them. */
    private final Map<Long, Departing> overtaken = new HashMap<>();

    /** What was sent and is sent again until it is answered. */
    private final Map<Long, Errand> errands = new HashMap<>();

    /**
     * @param here takes what came for a client whose session is on this shard again; false if it is
     *     not
     */
    Departures(Shard shard, RelocationDesk desk, Predicate<Luggage> here) {
        this.shard = shard;
        this.desk = desk;
        this.here = here;
    }

    /**
     * A session that leaves.
     *
     * @param request of the node that asked for it; 0 if it is handed over
     * @param taken whether the other node has it
     */
    private record Departing(
            Residence residence, String to, long request, boolean taken, Timer timer) {}

    private static final class Errand {
        final Luggage luggage;
        String to;
        List<Frame> frames = List.of();

        /** Messages among them that are lost if nobody takes them; 0 if they are kept here. */
        final int messages;

        int repeats;

        /** Whether it is the whole session of that client. */
        boolean isOf(String clientId) {
            return messages == 0 && luggage.session().clientId().equals(clientId);
        }

        Errand(String to, Luggage luggage, int messages) {
            this.to = to;
            this.luggage = luggage;
            this.messages = messages;
        }
    }

    /** Another node owns a session of this shard, and wants it. */
    void take(String from, Frame.Take take) {
        Residence residence = shard.residences().find(take.clientId());
        Departing leaving = departing.get(take.clientId());
        if (residence == null && leaving != null && !leaving.taken()) {
            // It was on its way to a node where its client did not go.
            leaving.timer().cancel();
            errands.values().removeIf(errand -> errand.isOf(take.clientId()));
            turn(leaving.residence(), from, take);
        } else if (residence == null) {
            desk.send(from, nothing(take));
        } else if (take.discard() || residence.session.expiryInterval() == 0) {
            shard.residences().dismiss(residence);
            desk.send(from, ended(take));
        } else {
            give(residence, shard.residences().pack(residence), from, take);
        }
    }

    private void turn(Residence leaving, String to, Frame.Take take) {
        if (take.discard()) {
            shard.residences().publishPendingWill(leaving);
            strand(leaving);
            desk.send(to, ended(take));
        } else {
            // Its client is back in time.
            leaving.takePendingWill();
            give(leaving, shard.residences().packAgain(leaving), to, take);
        }
    }

    private void give(Residence residence, Luggage luggage, String from, Frame.Take take) {
        Deque<Frame> frames = new ArrayDeque<>();
        for (List<Luggage.Item> piece : pieces(luggage)) {
            frames.add(new Frame.Session(take.id(), take.clientId(), true, piece, false));
        }
        frames.add(new Frame.Session(take.id(), take.clientId(), true, List.of(), true));
        depart(residence, from, take.id());
        trickle(from, frames, () -> {});
    }

    /** There is no such session here. */
    static Frame nothing(Frame.Take take) {
        return new Frame.Session(take.id(), take.clientId(), false, List.of(), true);
    }

    /** It was here and is over: nobody else is to be asked for it. */
    private static Frame ended(Frame.Take take) {
        return new Frame.Session(take.id(), take.clientId(), true, List.of(), true);
    }

    /** Hands a session over to a node whose clients may need it next. */
    void handOver(Residence residence, String to) {
        Luggage luggage = shard.residences().packWithWill(residence);
        depart(residence, to, 0);
        send(to, luggage, 0);
    }

    /** Sends frames in order, as fast as the link takes them; if it breaks the rest is in vain. */
    private void trickle(String to, Deque<Frame> frames, Runnable sent) {
        while (!frames.isEmpty() && desk.send(to, frames.element())) {
            frames.remove();
        }
        if (frames.isEmpty() || !(desk.isReachable(to) || desk.isExpected(to))) {
            sent.run();
        } else {
            later(() -> trickle(to, frames, sent));
        }
    }

    /** Whether its session was sent to a node which has not said yet that it has it. */
    boolean isLeaving(String clientId) {
        Departing leaving = departing.get(clientId);
        return leaving != null && !leaving.taken();
    }

    /** Whether nothing is on its way. */
    boolean isAtRest() {
        return departing.isEmpty() && overtaken.isEmpty() && errands.isEmpty();
    }

    private void depart(Residence residence, String to, long request) {
        Timer timer = shard.timerQueue().schedule(shard.now() + PATIENCE, () -> strand(residence));
        Departing leaving = new Departing(residence, to, request, false, timer);
        Departing before = departing.put(residence.session.clientId(), leaving);
        if (before != null && !before.taken() && before.residence() != residence) {
            overtaken.put(before.request(), before);
        }
    }

    /** What became of something that was sent, by this shard or another. */
    void moved(String from, Frame.Moved moved) {
        boolean taken = moved.verdict() == Frame.Verdict.ACCEPTED;
        if ((moved.id() & HANDOVER) != 0) {
            Errand errand = errands.get(moved.id());
            if (errand == null || !errand.to.equals(from)) {
                return;
            }
            errands.remove(moved.id());
            if (errand.messages > 0) {
                if (!taken) {
                    // The session may have gone on already, perhaps back to here.
                    later(() -> follow(errand));
                }
                return;
            }
        }
        Departing former = overtaken.remove(moved.id());
        Departing leaving = former == null ? departing.get(moved.clientId()) : former;
        if (leaving == null || leaving.taken() || !leaving.to().equals(from)) {
            return;
        }
        if (!taken && (moved.id() & HANDOVER) != 0) {
            // Its client is connecting somewhere: that node asks for it, or has no use for it. Or
            // the registry did not answer; as long as nobody else owns it, it goes there.
            if (!isElsewhere(moved.clientId(), from)) {
                later(() -> handOverAgain(moved.clientId(), leaving));
            }
            return;
        }
        if (!taken) {
            strand(leaving.residence());
            return;
        }
        leaving.timer().cancel();
        // Other nodes may not know yet where it is now, and send its messages here.
        Timer timer = shard.timerQueue().schedule(shard.now() + LINGER, () -> leave(leaving));
        if (former == null) {
            Departing gone = new Departing(leaving.residence(), from, 0, true, timer);
            departing.put(moved.clientId(), gone);
        }
    }

    /** Whether a session is neither here nor at the node that it was sent to. */
    private boolean isElsewhere(String clientId, String other) {
        Owners.Known owner = desk.owners().owner(clientId);
        return owner != null && !owner.node().equals(desk.self()) && !owner.node().equals(other);
    }

    private void handOverAgain(String clientId, Departing leaving) {
        Departing now = departing.get(clientId);
        if (now != null && now.residence() == leaving.residence() && !now.taken()) {
            send(now.to(), shard.residences().packAgain(now.residence()), 0);
        }
    }

    private void leave(Departing leaving) {
        Residence residence = leaving.residence();
        String clientId = residence.session.clientId();
        Departing now = departing.get(clientId);
        if (now != null && now.residence() == residence) {
            departing.remove(clientId);
        }
        if (residence.session.hasEnded()) {
            return;
        }
        Luggage rest = shard.residences().packRest(leaving.residence());
        if (rest != null) {
            follow(new Errand(leaving.to(), rest, rest.deliveries().size()));
        }
        shard.residences().moved(residence);
    }

    private void strand(Residence residence) {
        String clientId = residence.session.clientId();
        Departing now = departing.get(clientId);
        if (now != null && now.residence() == residence) {
            now.timer().cancel();
            departing.remove(clientId);
        }
        overtaken
                .values()
                .removeIf(
                        former -> {
                            boolean same = former.residence() == residence;
                            if (same) {
                                former.timer().cancel();
                            }
                            return same;
                        });
        shard.residences().stranded(residence);
    }

    /** Sends what waits for a client to the node that owns its session now. */
    void send(String to, Luggage luggage) {
        send(to, luggage, luggage.deliveries().size());
    }

    private void send(String to, Luggage luggage, int messages) {
        send(new Errand(to, luggage, messages));
    }

    /** Goes after a session that is not where it was. */
    private void follow(Errand errand) {
        String clientId = errand.luggage.session().clientId();
        Owners.Known owner = desk.owners().owner(clientId);
        if (errand.messages == 0 || here.test(errand.luggage)) {
            return;
        }
        if (owner == null || errand.repeats++ >= REPEATS) {
            shard.meter().drop(DropReason.SESSION_ENDED, errand.messages);
        } else if (!owner.node().equals(desk.self())) {
            errand.to = owner.node();
            send(errand);
        } else if (!desk.atHome(clientId, there -> there.takeRest(errand.luggage, again(errand)))) {
            later(() -> follow(errand));
        }
    }

    private Runnable again(Errand errand) {
        return () -> shard.execute(() -> later(() -> follow(errand)));
    }

    private void later(Runnable action) {
        shard.timerQueue().schedule(shard.now() + SOON, action);
    }

    private void send(Errand errand) {
        Luggage luggage = errand.luggage;
        long id = HANDOVER | desk.request(shard.index());
        String clientId = luggage.session().clientId();
        List<Frame> frames = new ArrayList<>();
        for (List<Luggage.Item> piece : pieces(luggage)) {
            frames.add(new Frame.Handover(id, clientId, piece, false));
        }
        frames.add(new Frame.Handover(id, clientId, List.of(), true));
        errand.frames = frames;
        errands.put(id, errand);
        repeat(id);
    }

    private void repeat(long id) {
        Errand errand = errands.get(id);
        if (errand == null) {
            return;
        }
        if (errand.repeats++ >= REPEATS) {
            errands.remove(id);
            shard.meter().drop(DropReason.SESSION_ENDED, errand.messages);
            return;
        }
        Runnable again = () -> shard.timerQueue().schedule(shard.now() + REPEAT, () -> repeat(id));
        trickle(errand.to, new ArrayDeque<>(errand.frames), again);
    }

    private void giveUp(long id) {
        Errand errand = errands.remove(id);
        if (errand != null) {
            later(() -> follow(errand));
        }
    }

    /** Nobody answers for the node any more. */
    void dead(String peer) {
        List<Departing> all = new ArrayList<>(departing.values());
        all.addAll(overtaken.values());
        for (Departing leaving : all) {
            if (leaving.to().equals(peer) && !leaving.taken()) {
                strand(leaving.residence());
            }
        }
        for (Map.Entry<Long, Errand> entry : List.copyOf(errands.entrySet())) {
            if (entry.getValue().to.equals(peer)) {
                giveUp(entry.getKey());
            }
        }
    }

    private static List<List<Luggage.Item>> pieces(Luggage luggage) {
        List<List<Luggage.Item>> pieces = new ArrayList<>();
        List<Luggage.Item> piece = new ArrayList<>();
        int size = 0;
        for (Luggage.Item item : luggage.items()) {
            piece.add(item);
            size += item.size();
            if (size >= PIECE) {
                pieces.add(piece);
                piece = new ArrayList<>();
                size = 0;
            }
        }
        if (!piece.isEmpty()) {
            pieces.add(piece);
        }
        return pieces;
    }
}
