package io.rotamq.core;

import io.rotamq.core.durable.Luggage;
import io.rotamq.core.link.Frame;
import io.rotamq.core.owner.Entrances;
import io.rotamq.core.owner.Latest;
import io.rotamq.core.owner.Owners;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What other nodes send to a shard unasked: sessions that they hand over, and what came for a
 * client whose session went from there to here. Owned by the shard.
 */
final class Handovers {
    private static final int REMEMBERED = 10_000;

    /** How often the registry is asked for a session that is here, and after which pause in ms. */
    private static final int TRIES = 60;

    private static final long PAUSE = 500;

    private final Shard shard;
    private final RelocationDesk desk;
    private final Relocations relocations;

    /** By sender and request, until all pieces are there. */
    private final Map<String, List<Luggage.Item>> pieces = new HashMap<>();

    /** What is seen to and not answered yet: it comes again if that takes long. */
    private final Set<String> underWay = new HashSet<>();

    /** What was said to the latest requests, should they come again. */
    private final Map<String, Frame.Verdict> answered = new Latest<>(REMEMBERED);

    Handovers(Shard shard, RelocationDesk desk, Relocations relocations) {
        this.shard = shard;
        this.desk = desk;
        this.relocations = relocations;
    }

    void answer(String to, long id, String clientId, Frame.Verdict verdict) {
        underWay.remove(to + '/' + id);
        answered.put(to + '/' + id, verdict);
        desk.send(to, new Frame.Moved(id, clientId, verdict));
    }

    /** What a node began to send it does not end. */
    void dead(String peer) {
        pieces.keySet().removeIf(key -> key.startsWith(peer + '/'));
        underWay.removeIf(key -> key.startsWith(peer + '/'));
    }

    /**
     * A session that its node hands over, or what came for one there after this node got it: the
     * latter has no expiry.
     */
    void receive(String from, Frame.Handover handover) {
        String clientId = handover.clientId();
        String key = from + '/' + handover.id();
        Frame.Verdict before = answered.get(key);
        if (before != null) {
            answer(from, handover.id(), clientId, before);
            return;
        }
        if (underWay.contains(key)) {
            return;
        }
        List<Luggage.Item> items = pieces.computeIfAbsent(key, fresh -> new ArrayList<>());
        items.addAll(handover.items());
        if (!handover.last()) {
            return;
        }
        pieces.remove(key);
        Luggage luggage = Luggage.read(items);
        if (luggage == null) {
            answer(from, handover.id(), clientId, Frame.Verdict.NOT_OWNER);
        } else {
            settle(new Arrived(from, desk.process(from), handover.id(), luggage, TRIES));
        }
    }

    /**
     * Something that is all here.
     *
     * @param process of the node that sent it
     * @param tries how often the registry may still be asked for it
     */
    private record Arrived(String from, long process, long id, Luggage luggage, int tries) {
        String clientId() {
            return luggage.session().clientId();
        }

        String key() {
            return from + '/' + id;
        }

        Arrived again() {
            return new Arrived(from, process, id, luggage, tries - 1);
        }
    }

    private void answer(Arrived arrived, Frame.Verdict verdict) {
        answer(arrived.from(), arrived.id(), arrived.clientId(), verdict);
    }

    private void settle(Arrived arrived) {
        Residence residence = shard.residences().find(arrived.clientId());
        if (residence != null) {
            long since = shard.written();
            underWay.add(arrived.key());
            shard.residences().unpackRest(residence, arrived.luggage());
            shard.announced(
                    since, residence.session, () -> answer(arrived, Frame.Verdict.ACCEPTED));
        } else if (arrived.luggage().session().expiry() > 0) {
            inherit(arrived);
        } else {
            answer(arrived, Frame.Verdict.NOT_OWNER);
        }
    }

    /**
     * A node that is going down hands over a session whose client may come here next. If the
     * registry does not answer it is asked again, even if that node is gone meanwhile, unless it is
     * back: all of the session is here.
     */
    private void inherit(Arrived arrived) {
        String clientId = arrived.clientId();
        if (!desk.claim(clientId, shard)) {
            // Its client connects on another shard.
            desk.atHome(clientId, there -> there.handovers().settle(arrived));
            return;
        }
        if (relocations.isAwaited(clientId)) {
            // Its client is connecting here: then it is asked for.
            answer(arrived, Frame.Verdict.NOT_OWNER);
            return;
        }
        underWay.add(arrived.key());
        relocations.inherit(
                clientId,
                desk.record(
                        arrived.luggage().session().expiry(), arrived.luggage().session().will()),
                arrived.from(),
                arrived.process(),
                new Inheritance(arrived));
    }

    private final class Inheritance implements Entrances.Entrance {
        private final Arrived arrived;

        Inheritance(Arrived arrived) {
            this.arrived = arrived;
        }

        @Override
        public void open() {
            Luggage luggage = arrived.luggage();
            Residence taken =
                    shard.residences().find(arrived.clientId()) == null
                            ? relocations.unpack(arrived.from(), arrived.id(), luggage)
                            : null;
            if (taken != null) {
                shard.residences().inherited(taken, luggage.session());
            } else {
                // Its client was faster: when it comes again it is known what to do.
                underWay.remove(arrived.key());
            }
        }

        @Override
        public void refused(String reason) {
            unclaimed(arrived.clientId());
            if (arrived.tries() > 0 && isFree(arrived)) {
                shard.timerQueue().schedule(shard.now() + PAUSE, () -> settle(arrived.again()));
            } else {
                answer(arrived, Frame.Verdict.NOT_OWNER);
            }
        }
    }

    /** Whether nobody is known to have got it. */
    private boolean isFree(Arrived arrived) {
        Owners.Known owner = desk.owners().owner(arrived.clientId());
        return owner != null
                && (owner.node().equals(desk.self()) || owner.node().equals(arrived.from()))
                && desk.process(arrived.from()) == arrived.process();
    }

    /** The name was claimed for a session that does not come to be. */
    private void unclaimed(String clientId) {
        if (shard.residences().find(clientId) == null && !relocations.isAwaited(clientId)) {
            shard.residences().forgo(clientId);
        }
    }
}
