package io.rotamq.core;

import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.Luggage;
import io.rotamq.core.durable.SubscriptionRecord;
import io.rotamq.core.link.Frame;
import io.rotamq.core.owner.Courier;
import io.rotamq.core.owner.Entrances;
import io.rotamq.core.owner.Loop;
import io.rotamq.core.owner.OwnerRecord;
import io.rotamq.core.owner.Request;
import io.rotamq.core.session.Timers.Timer;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What other nodes send to a shard: sessions, and what came for a client where its session was
 * before. Owned by the shard.
 */
final class Handovers {
    /** How often the registry is asked for a session that is here, and after which pause in ms. */
    private static final int TRIES = 60;

    private static final long PAUSE = 500;

    private final Shard shard;
    private final RelocationDesk desk;
    private final Loop loop;
    private final Courier courier;
    private final Entrances entrances;

    /** Until all are there. */
    private final Map<Request, List<Luggage.Item>> pieces = new HashMap<>();

    /** Whether this node is being stopped itself. */
    private boolean closed;

    Handovers(Shard shard, RelocationDesk desk, Courier courier, Entrances entrances) {
        this.shard = shard;
        this.desk = desk;
        this.loop = desk.loop(shard);
        this.courier = courier;
        this.entrances = entrances;
    }

    /** No session is inherited any more. */
    void close() {
        closed = true;
    }

    /** What a node began to send it does not end. */
    void dead(String peer) {
        pieces.keySet().removeIf(request -> request.node().equals(peer));
    }

    /** A piece of what a node sends unasked; if some were lost, all come again. */
    void receive(String from, Frame.Handover piece) {
        Request request = new Request(from, piece.id());
        if (desk.verdicts().repeat(request, piece.last(), courier)) {
            return;
        }
        pieces.computeIfAbsent(request, _ -> new ArrayList<>()).addAll(piece.items());
        Luggage luggage =
                piece.last() ? Luggage.read(Objects.requireNonNull(pieces.remove(request))) : null;
        if (luggage == null) {
            return;
        }
        desk.verdicts().begin(request);
        if (!luggage.isRest()) {
            inherit(new Arrived(request, desk.process(from), luggage, TRIES));
        } else if (!desk.atHome(
                piece.clientId(), there -> there.handovers().takeRest(request, luggage))) {
            answer(request, Frame.Verdict.NOT_OWNER);
        }
    }

    private void answer(Request request, Frame.Verdict verdict) {
        desk.verdicts().give(request.node(), new Frame.Moved(request.id(), verdict, 0), courier);
    }

    private void takeRest(Request request, Luggage rest) {
        takeRest(rest, verdict -> answer(request, verdict));
    }

    /** Gives a session of this shard what came for it elsewhere, and answers when that is safe. */
    void takeRest(Luggage rest, Consumer<Frame.Verdict> answer) {
        Residence residence = shard.residences().find(rest.session().clientId());
        if (residence == null || residence.superseded || residence.ownership == null) {
            answer.accept(Frame.Verdict.NOT_OWNER);
            return;
        }
        shard.residences().unpackRest(residence, rest);
        shard.afterCommit(Journal.Action.eitherWay(() -> answer.accept(Frame.Verdict.ACCEPTED)));
    }

    /**
     * Goes on with a session that this node owns, and says so when it is stored and other nodes can
     * know what it subscribes to.
     */
    Residence unpack(Request request, Luggage luggage) {
        Residence residence = shard.residences().unpack(luggage);
        List<SubscriptionFilter> filters =
                luggage.subscriptions().stream().map(SubscriptionRecord::filter).toList();
        Timer late =
                loop.schedule(
                        desk.cluster().settings().agreementWait(),
                        () -> accept(request, Frame.Moved.UNANNOUNCED));
        Runnable announced =
                () -> {
                    late.cancel();
                    accept(request, desk.cluster().announced());
                };
        if (!desk.cluster()
                .await(residence.session.clientId(), filters, () -> loop.execute(announced))) {
            announced.run();
        }
        return residence;
    }

    private void accept(Request request, long revision) {
        Frame.Moved word = new Frame.Moved(request.id(), Frame.Verdict.ACCEPTED, revision);
        shard.afterCommit(
                Journal.Action.eitherWay(
                        () -> desk.verdicts().give(request.node(), word, courier)));
    }

    /**
     * A session that is all here.
     *
     * @param process of the node that sent it
     * @param tries how often the registry may still be asked for it
     */
    private record Arrived(Request request, long process, Luggage luggage, int tries) {
        String clientId() {
            return luggage.session().clientId();
        }

        Arrived again() {
            return new Arrived(request, process, luggage, tries - 1);
        }
    }

    /**
     * A node that is going down hands over a session whose client may come here next. If the
     * registry does not answer it is asked again, even if that node is gone meanwhile.
     */
    private void inherit(Arrived arrived) {
        String clientId = arrived.clientId();
        if (closed
                || !shard.residences().hasRoom()
                || entrances.has(clientId)
                || !desk.claim(clientId, shard)) {
            // If its client is connecting here it is asked for; else it is offered again.
            answer(arrived.request(), Frame.Verdict.NOT_OWNER);
            return;
        }
        Inheritance inheritance = new Inheritance(arrived);
        entrances.claim(
                clientId, arrived.luggage().session().expiry(), inheritance::isFree, inheritance);
    }

    private final class Inheritance implements Entrances.Entrance {
        private final Arrived arrived;
        private boolean free = true;
        private boolean executed;

        Inheritance(Arrived arrived) {
            this.arrived = arrived;
        }

        boolean isFree(@Nullable OwnerRecord present) {
            free =
                    present != null
                            && present.node().equals(arrived.request().node())
                            && present.incarnation() == arrived.process();
            executed = present != null && present.isExecuted();
            return free;
        }

        @Override
        public void open() {
            Objects.requireNonNull(shard.relocations())
                    .unpack(arrived.request(), arrived.luggage(), executed);
        }

        @Override
        public void refused(String reason) {
            if (free && arrived.tries() > 0) {
                loop.schedule(PAUSE, () -> inherit(arrived.again()));
            } else {
                answer(arrived.request(), Frame.Verdict.NOT_OWNER);
            }
        }
    }
}
