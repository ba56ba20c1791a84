package io.rotamq.core.owner;

import io.rotamq.core.durable.Luggage;
import io.rotamq.core.link.Frame;
import io.rotamq.core.session.Timers.Timer;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sessions that this node has come to own and asks their former owners for, and the wills that
 * stood in their records. Owned by the shard of the clients that connect.
 */
public final class Takings {
    /** How often it is looked whether the stream takes a question, in milliseconds. */
    private static final long SOON = 20;

    /** How long a stream that broke may take to come back, in milliseconds. */
    private static final long GRACE = 300;

    private final Loop loop;
    private final OtherNodes others;
    private final Courier courier;
    private final Verdicts verdicts;
    private final long patience;
    private final Map<Request, Taking> open = new LinkedHashMap<>();

    /** By node: when a piece of any session came from it last. */
    private final Map<String, Long> heard = new HashMap<>();

    /**
     * @param patience milliseconds for which a node may say nothing
     */
    public Takings(
            Loop loop, OtherNodes others, Courier courier, Verdicts verdicts, long patience) {
        this.loop = loop;
        this.others = others;
        this.courier = courier;
        this.verdicts = verdicts;
        this.patience = patience;
    }

    /** Told once how it ended. */
    public interface Found {
        /**
         * The will has been seen to by now.
         *
         * @param luggage null if there is no session to be had; else the request has to get a
         *     verdict
         */
        void found(Request request, @Nullable Luggage luggage);
    }

    /**
     * Asks the node that a record named.
     *
     * @param clean whether the session is to end there
     */
    public void take(String clientId, OwnerRecord before, long epoch, boolean clean, Found found) {
        Frame.Take question = new Frame.Take(loop.request(), clientId, epoch, clean, before.seal());
        Taking taking = new Taking(before, question, found);
        open.put(taking.request, taking);
        taking.ask();
    }

    /** A piece of a session that was asked for. */
    public void received(String from, Frame.Session piece) {
        Request request = new Request(from, piece.id());
        if (!piece.items().isEmpty()) {
            heard.put(from, loop.now());
        }
        Taking taking = open.get(request);
        if (taking != null) {
            taking.add(piece);
        } else if (piece.last()
                && !piece.items().isEmpty()
                && !verdicts.repeat(request, true, courier)) {
            // An earlier process asked.
            courier.tell(from, new Frame.Moved(piece.id(), Frame.Verdict.GONE, 0));
        }
    }

    /** What was asked of a node that is gone is never answered. */
    public void dead(String node) {
        open.values().stream()
                .filter(each -> each.request.node().equals(node))
                .toList()
                .forEach(Taking::goWithout);
    }

    private final class Taking {
        private final OwnerRecord before;
        private final Frame.Take question;
        private final Found found;
        private final Request request;
        private final long begun = loop.now();
        private final List<Luggage.Item> items = new ArrayList<>();
        private @Nullable Timer timer;

        Taking(OwnerRecord before, Frame.Take question, Found found) {
            this.before = before;
            this.question = question;
            this.found = found;
            this.request = new Request(before.node(), question.id());
        }

        void ask() {
            String node = request.node();
            long waited = loop.now() - begun;
            boolean soon =
                    others.isReachable(node)
                            || others.isExpected(node)
                            || !others.knows(question.epoch());
            if (others.send(node, question)) {
                await(Math.max(GRACE, patience - waited), this::overdue);
            } else if (soon ? waited < patience : others.isLive(node) && waited < GRACE) {
                await(SOON, this::ask);
            } else {
                goWithout();
            }
        }

        private void await(long millis, Runnable then) {
            if (timer != null) {
                timer.cancel();
            }
            timer = loop.schedule(millis, then);
        }

        void add(Frame.Session piece) {
            items.addAll(piece.items());
            Luggage luggage = piece.last() && !items.isEmpty() ? Luggage.read(items) : null;
            if (luggage == null && !items.isEmpty()) {
                // As long as it is coming it is waited for; what a stream lost is sent again.
                await(patience, this::overdue);
                return;
            }
            if (luggage != null) {
                verdicts.begin(request);
            }
            boolean knows = others.process(request.node()) == before.incarnation();
            end(knows ? piece.willDue() : before.isWillDue(question.discard()), luggage);
        }

        /** While that node is sending sessions, this one may stand behind them. */
        private void overdue() {
            long silence = loop.now() - heard.getOrDefault(request.node(), begun - patience);
            if (silence < patience && loop.now() - begun < Courier.PATIENCE) {
                await(patience - silence, this::overdue);
            } else {
                goWithout();
            }
        }

        /** The node does not answer: its client is served all the same. */
        void goWithout() {
            verdicts.refuse(request, courier);
            end(before.isWillDue(question.discard()), null);
        }

        private void end(boolean willDue, @Nullable Luggage luggage) {
            open.remove(request);
            if (timer != null) {
                timer.cancel();
            }
            Will will = before.will();
            if (willDue && will != null) {
                loop.publish(will, question.clientId());
            }
            found.found(request, luggage);
        }
    }
}
