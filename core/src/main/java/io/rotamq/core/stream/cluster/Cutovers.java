package io.rotamq.core.stream.cluster;

import io.rotamq.core.durablegroup.conversion.Cutover;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.core.stream.peer.StreamPeer;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Agrees on each {@link Cutover} of a stream with the other nodes. A node cuts exactly once all
 * have flushed, and releases once all have cut. Any doubt makes it cut early instead, which is
 * always safe. Owned by the stream's shard.
 */
final class Cutovers {
    private static final long CUT_MILLIS = Cutover.FLUSH_MILLIS + 1_000;

    private final StreamPeers peers;
    private final Requests requests;
    private final Map<List<Long>, Cutover> holding = new LinkedHashMap<>();

    /** Sent between nodes by position, so constants may only be added at the end. */
    private enum Question {
        /**
         * Answered when the node's earlier records are committed; refused unless it holds later
         * ones.
         */
        FLUSHED,
        /** Answered when the node has cut. */
        CUT,
        /** The sender releases its records without waiting for the cut. */
        CUT_NOW
    }

    Cutovers(StreamPeers peers, Requests requests) {
        this.peers = peers;
        this.requests = requests;
    }

    void start(Cutover cutover) {
        if (!cutover.holds()) {
            cutover.startAlone();
            return;
        }
        holding.put(cutover.id(), cutover);
        cutover.start(() -> abort(cutover));
        askAll(
                Question.FLUSHED,
                cutover,
                Cutover.FLUSH_MILLIS,
                Callback.of(_ -> cutover.cut(true), _ -> cutover.cut(false)));
        askAll(
                Question.CUT,
                cutover,
                CUT_MILLIS,
                Callback.of(_ -> release(cutover), _ -> abort(cutover)));
    }

    /** A lost session may have lost a request to cut, and a new one may bring released records. */
    void sessionChanged() {
        List.copyOf(holding.values()).forEach(each -> each.cut(false));
    }

    void answer(Decoder in, Callback<Encoder> reply) {
        Question question = in.constant(Question.values());
        Cutover cutover = holding.get(in.list(in::number));
        Runnable yes = () -> reply.done(new Encoder());
        if (cutover == null && question == Question.FLUSHED) {
            reply.failed(StreamException.conflict("this node holds no records back"));
        } else if (cutover == null) {
            yes.run();
        } else if (question == Question.FLUSHED) {
            cutover.afterFlush(yes);
        } else {
            if (question == Question.CUT_NOW) {
                cutover.cut(false);
            }
            cutover.afterCut(yes);
        }
    }

    private void abort(Cutover cutover) {
        if (holding.containsKey(cutover.id())) {
            cutover.cut(false);
            askAll(Question.CUT_NOW, cutover, CUT_MILLIS, Callback.of(_ -> {}, _ -> {}));
            release(cutover);
        }
    }

    private void release(Cutover cutover) {
        holding.remove(cutover.id());
        cutover.release();
    }

    private void askAll(
            Question question, Cutover cutover, long millis, Callback<List<Decoder>> then) {
        Encoder out = new Encoder().number(RequestHandler.CUTOVER).constant(question);
        out.list(cutover.id(), out::number);
        Callback.<StreamPeer, Decoder>all(
                List.copyOf(peers.all()),
                (peer, done) -> requests.ask(peer, out, millis, done),
                then);
    }
}
