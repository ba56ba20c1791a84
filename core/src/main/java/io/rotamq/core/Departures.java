package io.rotamq.core;

import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.Luggage;
import io.rotamq.core.durable.SessionRecord.Custody;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Meeting;
import io.rotamq.core.owner.Courier;
import io.rotamq.core.owner.Loop;
import io.rotamq.core.owner.Owners;
import io.rotamq.core.owner.Request;
import io.rotamq.core.owner.Transfers;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.registry.Responsible;
import io.rotamq.mqtt.Will;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of one shard that go to other nodes. Owned by the shard.
 *
 * <p>That a session is sent is written down first, and it is kept until the other node says what
 * became of it. Taken: it stays subscribed and sends on what comes, until all nodes know where it
 * is. Not taken: it ends here. Never told: what it held is in doubt, as a message is that a node
 * does not answer for.
 */
final class Departures {
    /** Tells identifiers of this node's requests from those that it answers. */
    private static final long HANDOVER = 1L << 62;

    /** Pause before something is tried again, in milliseconds. */
    private static final long SOON = 100;

    /** How often a session that has moved sends on what came for it, in milliseconds. */
    private static final long FORWARD = 100;

    /** Every so many times it says so if nothing came, well within {@link Meeting#MEMORY}. */
    private static final int HEARTBEAT = 30;

    /**
     * Offers that may be unanswered, and their bytes: the link is needed for clients that connect
     * elsewhere just then.
     */
    private static final int MOST_OFFERS = 512;

    private static final long MOST_BYTES = 4L << 20;

    /**
     * How long a silent node is waited for, and messages go after their session, in milliseconds.
     */
    private static final long PATIENCE = 30_000;

    private final Shard shard;
    private final RelocationDesk desk;
    private final Loop loop;
    private final Courier courier;
    private final Transfers transfers;

    /** By client: sessions that are handed over, and that no node has said to have. */
    private final Map<String, Offered> offered = new HashMap<>();

    /** Sessions that other nodes own, and that have not ended here. */
    private int leaving;

    /** Messages that go after their sessions. */
    private int following;

    Departures(Shard shard, RelocationDesk desk, Courier courier) {
        this.shard = shard;
        this.desk = desk;
        this.loop = desk.loop(shard);
        this.courier = courier;
        this.transfers = new Transfers(loop);
    }

    /**
     * @param bytes that are under way; 0 while it waits for an heir
     * @param refusals so far: each time the next heir is asked
     */
    private record Offered(Residence residence, Request request, long bytes, int refusals) {}

    /** Whether another session may be handed over now. */
    boolean hasRoom() {
        return offered.size() < MOST_OFFERS && offeredBytes() < MOST_BYTES;
    }

    private long offeredBytes() {
        return offered.values().stream().mapToLong(Offered::bytes).sum();
    }

    /** Whether sessions are left that no heir has taken. */
    boolean hasOffers() {
        return !offered.isEmpty();
    }

    boolean isOffered(String clientId) {
        return offered.containsKey(clientId);
    }

    /** Whether nothing is on its way. */
    boolean isAtRest() {
        return offeredBytes() == 0 && leaving == 0 && following == 0;
    }

    /** Messages for other nodes that are in memory alone. */
    int following() {
        return following;
    }

    /** Another node owns a session of this shard, and wants it. */
    void take(String from, Frame.Take take) {
        Residence residence = withdraw(take);
        if (residence == null) {
            deny(from, take);
            return;
        }
        boolean willDue = desk.owners().bequests().take(take.will());
        leaving++;
        Request request = new Request(from, take.id());
        desk.questions().promise(request, willDue);
        transfers.add(
                request,
                residence.session.relocation().bytes(),
                new Giving(residence, request, willDue));
    }

    /** There is no session here for the node that asks. */
    void deny(String from, Frame.Take take) {
        boolean willDue = desk.owners().bequests().take(take.will());
        desk.questions().close(new Request(from, take.id()), willDue);
        courier.tell(from, Frame.Session.none(take.id(), willDue));
    }

    /**
     * Runs an action when the node that owns a session of this shard is not going to ask for it. If
     * it lives it has to say so: its question may be late by any time.
     */
    void awaitUnwanted(String clientId, Runnable then) {
        Owners.Known owner = desk.owners().owner(clientId);
        if (owner == null || isSilent(owner.node())) {
            then.run();
            return;
        }
        Request request = new Request(owner.node(), HANDOVER | loop.request());
        courier.ask(request, List.of(new Frame.Unclaimed(request.id(), clientId)), _ -> then.run());
    }

    /** An answer, to this shard or another. */
    void answered(String from, Frame.Moved answer) {
        courier.answered(from, answer);
        transfers.refused(new Request(from, answer.id()));
    }

    /** What waited for its turn to go there has not gone. */
    void dead(String peer) {
        transfers.dead(peer);
    }

    private boolean isSilent(String node) {
        return desk.silence(node) > desk.cluster().settings().takeoverWait();
    }

    /**
     * The session that is asked for, its client gone; null if there is none, or it has ended by
     * that.
     */
    private @Nullable Residence withdraw(Frame.Take take) {
        Residences residences = shard.residences();
        Offered offer = offered.remove(take.clientId());
        if (offer != null) {
            // The registry still named this node, so no heir has it.
            courier.cancel(offer.request());
            if (take.discard()) {
                residences.publishPendingWill(offer.residence());
                residences.stranded(offer.residence());
                return null;
            }
            offer.residence().takePendingWill();
            return offer.residence();
        }
        Residence residence = residences.find(take.clientId());
        if (residence == null) {
            return null;
        }
        if (take.discard() || residence.session.expiryInterval() == 0) {
            residences.dismiss(residence);
            return null;
        }
        residences.evict(residence);
        return residence;
    }

    /** A store that has failed keeps no session from getting away. */
    private void commit(Residence residence, Custody custody, Runnable send) {
        residence.custody(custody);
        shard.afterCommit(Journal.Action.eitherWay(send));
    }

    /** A session that its new owner waits for. */
    private final class Giving implements Transfers.Transfer {
        private final Residence residence;
        private final Request request;
        private final boolean willDue;

        Giving(Residence residence, Request request, boolean willDue) {
            this.residence = residence;
            this.request = request;
            this.willDue = willDue;
        }

        @Override
        public void begin(Runnable done) {
            begin(done, loop.now() + PATIENCE);
        }

        /** Nothing is put in doubt while the node is silent. */
        private void begin(Runnable done, long deadline) {
            if (!isSilent(request.node())) {
                Luggage luggage = shard.residences().pack(residence);
                commit(residence, Custody.GIVEN, () -> send(luggage, done));
            } else if (loop.now() < deadline && desk.isLive(request.node())) {
                loop.schedule(SOON, () -> begin(done, deadline));
            } else {
                transfers.dead(request.node());
                done.run();
                abandon();
            }
        }

        @Override
        public void abandon() {
            end(new Frame.Moved(request.id(), Frame.Verdict.NOT_OWNER, 0));
        }

        private void send(Luggage luggage, Runnable done) {
            courier.ask(
                    request,
                    luggage,
                    (items, last) -> new Frame.Session(request.id(), willDue, items, last),
                    answer -> {
                        if (answer.verdict() == Frame.Verdict.ACCEPTED) {
                            done.run();
                        } else {
                            // The refusals of those that wait may be right behind this one.
                            loop.schedule(SOON, done);
                        }
                        end(answer);
                    });
        }

        private void end(Frame.Moved answer) {
            desk.questions().close(request, willDue);
            if (answer.verdict() == Frame.Verdict.ACCEPTED) {
                linger(residence, request.node(), answer.revision());
                return;
            }
            leaving--;
            if (answer.verdict() != Frame.Verdict.NOT_OWNER) {
                residence.session.relocation().doubt();
            }
            strand(residence);
        }
    }

    /**
     * Hands a session over to a node whose clients may need it next; a will that waits for its
     * delay goes on waiting there.
     */
    void handOver(Residence residence) {
        Will will = residence.pendingWill;
        shard.residences().evict(residence);
        residence.pendingWill = will;
        offer(residence, 0);
    }

    /** However many nodes it is offered to, the registry lets one have it. */
    private void offer(Residence residence, int refusals) {
        String clientId = residence.session.clientId();
        List<String> heirs = desk.cluster().heirs();
        if (heirs.isEmpty()) {
            Offered waiting = new Offered(residence, new Request("", loop.request()), 0, refusals);
            offered.put(clientId, waiting);
            offerAgain(waiting);
            return;
        }
        String heir =
                heirs.get(
                        (heirs.indexOf(Responsible.of(clientId, heirs)) + refusals) % heirs.size());
        Luggage luggage = shard.residences().pack(residence);
        Offered offer =
                new Offered(
                        residence,
                        new Request(heir, HANDOVER | loop.request()),
                        luggage.size(),
                        refusals);
        offered.put(clientId, offer);
        commit(
                residence,
                Custody.OFFERED,
                () -> {
                    if (offer.equals(offered.get(clientId))) {
                        send(offer.request(), luggage, answer -> handedOver(offer, answer));
                    }
                });
    }

    private void handedOver(Offered offer, Frame.Moved answer) {
        Residence residence = offer.residence();
        if (answer.verdict() != Frame.Verdict.ACCEPTED) {
            offerAgain(offer);
            return;
        }
        offered.remove(residence.session.clientId());
        leaving++;
        residence.custody(Custody.GIVEN);
        linger(residence, offer.request().node(), answer.revision());
    }

    /** Unless its client has connected somewhere, and that node has asked for it meanwhile. */
    private void offerAgain(Offered offer) {
        loop.schedule(
                SOON,
                () -> {
                    if (offer.equals(offered.get(offer.residence().session.clientId()))) {
                        offer(offer.residence(), offer.refusals() + 1);
                    }
                });
    }

    private void linger(Residence residence, String to, long revision) {
        residence.session.relocation().taken();
        goOnForwarding(residence, to, 1);
        depart(residence, to, revision);
    }

    private void depart(Residence residence, String to, long revision) {
        if (revision == Frame.Moved.UNANNOUNCED) {
            // Until the registry is back other nodes know no way to it but this one.
            loop.schedule(
                    PATIENCE,
                    () -> depart(residence, to, desk.cluster().isOutdated() ? revision : 0));
            return;
        }
        Objects.requireNonNull(shard.crossing())
                .flush(
                        revision,
                        () -> {
                            forward(residence, to, false);
                            shard.residences().moved(residence);
                            leaving--;
                        });
    }

    private void goOnForwarding(Residence residence, String to, int round) {
        if (!residence.session.hasEnded()) {
            forward(residence, to, round % HEARTBEAT == 0);
            loop.schedule(FORWARD, () -> goOnForwarding(residence, to, round + 1));
        }
    }

    private void forward(Residence residence, String to, boolean evenNothing) {
        Luggage rest = shard.residences().packRest(residence, Custody.GIVEN);
        if (evenNothing || !rest.deliveries().isEmpty()) {
            new Rest(rest).send(to);
        }
    }

    /**
     * The client's session went on without what is here: groups get back what is theirs, and the
     * client what waits for it.
     */
    void fence(Residence residence) {
        if (residence.session.expiryInterval() == 0) {
            shard.residences().dismiss(residence);
            return;
        }
        shard.residences().evict(residence);
        if (residence.custody() == Custody.OFFERED) {
            residence.session.relocation().doubt();
        }
        strand(residence);
    }

    private void strand(Residence residence) {
        Luggage rest = shard.residences().packRest(residence, Custody.HERE);
        shard.residences().stranded(residence);
        if (!rest.deliveries().isEmpty()) {
            // Not before its end is safe: after a crash it would send them again.
            shard.afterCommit(Journal.Action.eitherWay(new Rest(rest)::followSoon));
        }
    }

    private void send(Request request, Luggage luggage, Consumer<Frame.Moved> answered) {
        String clientId = luggage.session().clientId();
        courier.ask(
                request,
                luggage,
                (items, last) -> new Frame.Handover(request.id(), clientId, items, last),
                answered);
    }

    /** Plain messages that go after their session, wherever it is by now. */
    private final class Rest {
        private final Luggage luggage;
        private final int messages;
        private final long deadline = loop.now() + PATIENCE;

        Rest(Luggage luggage) {
            this.luggage = luggage;
            this.messages = luggage.deliveries().size();
            following += messages;
        }

        void send(String to) {
            Departures.this.send(
                    new Request(to, HANDOVER | loop.request()),
                    luggage,
                    answer -> answered(answer.verdict()));
        }

        private void answered(Frame.Verdict verdict) {
            switch (verdict) {
                case ACCEPTED -> following -= messages;
                case NOT_OWNER -> followSoon();
                default -> drop(DropReason.PEER_LOST);
            }
        }

        void followSoon() {
            loop.schedule(SOON, this::follow);
        }

        private void follow() {
            String clientId = luggage.session().clientId();
            Owners.Known owner = desk.owners().owner(clientId);
            if (owner == null || loop.now() >= deadline) {
                drop(DropReason.SESSION_ENDED);
            } else if (!owner.node().equals(desk.self())) {
                send(owner.node());
            } else if (!desk.atHome(
                    clientId,
                    there ->
                            there.handovers()
                                    .takeRest(
                                            luggage,
                                            verdict -> loop.execute(() -> answered(verdict))))) {
                followSoon();
            }
        }

        private void drop(DropReason reason) {
            following -= messages;
            shard.meter().drop(reason, messages);
        }
    }
}
