package io.rotamq.core.stream.cluster;

import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.core.stream.peer.PeerMessage.Refusal;
import io.rotamq.core.stream.peer.PeerMessage.Reply;
import io.rotamq.core.stream.peer.PeerMessage.Request;
import io.rotamq.core.stream.peer.StreamPeer;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.HashMap;
import java.util.Map;

/** Matches a stream's requests to other nodes with their replies. Owned by the stream's shard. */
final class Requests {
    private final StreamPeers peers;
    private final Waits waits;
    private final Map<Long, Callback<Decoder>> pending = new HashMap<>();
    private long lastId;

    Requests(StreamPeers peers, Waits waits) {
        this.peers = peers;
        this.waits = waits;
    }

    void ask(StreamPeer peer, Encoder body, long millis, Callback<Decoder> then) {
        long id = ++lastId;
        pending.put(id, then);
        peers.send(peer, new Request(id, body.toBytes()));
        waits.until(
                () -> !pending.containsKey(id) || !peers.isOpen(peer),
                millis,
                () ->
                        receive(
                                new Refusal(
                                        id,
                                        StreamException.Kind.UNAVAILABLE,
                                        "node "
                                                + peer.node()
                                                + " did not reply; the operation may still"
                                                + " complete")));
    }

    void receive(Reply reply) {
        Callback<Decoder> then = pending.remove(reply.id());
        if (then != null) {
            then.done(new Decoder(reply.body()));
        }
    }

    void receive(Refusal refusal) {
        Callback<Decoder> then = pending.remove(refusal.id());
        if (then != null) {
            then.failed(new StreamException(refusal.kind(), refusal.reason()));
        }
    }

    /** Answers another node's request. */
    Callback<Encoder> replyTo(StreamPeer from, Request request) {
        return Callback.of(
                body -> peers.send(from, new Reply(request.id(), body.toBytes())),
                problem ->
                        peers.send(
                                from,
                                new Refusal(request.id(), problem.kind(), problem.getMessage())));
    }
}
