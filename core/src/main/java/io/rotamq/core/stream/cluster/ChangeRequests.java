package io.rotamq.core.stream.cluster;

import io.rotamq.core.durablegroup.change.ChangeNodes;
import io.rotamq.core.durablegroup.change.ChangeReport;
import io.rotamq.core.durablegroup.change.RunningChanges;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.core.stream.peer.StreamPeer;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Asks the nodes how far the change of a group is, and answers them. A change waits for the nodes
 * that are registered or connected to some node. Any other may come back with earlier jobs, so it
 * gives those up before it hears of a leader again. Owned by the stream's shard.
 */
final class ChangeRequests implements ChangeNodes {
    private static final long REPLY_MILLIS = 3_000;
    private static final String ABANDONED =
            "a group of the stream has changed while a leader was out of reach";

    private final RunningChanges changes;
    private final StreamPeers peers;
    private final Requests requests;
    private final Supplier<Set<String>> registered;
    private final List<AppendForwarder> forwarders;
    private int flushing;

    /**
     * @param connected the nodes that the sender is connected to
     */
    private record Reply(String node, ChangeReport report, List<String> connected) {}

    ChangeRequests(
            RunningChanges changes,
            StreamPeers peers,
            Requests requests,
            Supplier<Set<String>> registered,
            List<AppendForwarder> forwarders) {
        this.changes = changes;
        this.peers = peers;
        this.requests = requests;
        this.registered = registered;
        this.forwarders = forwarders;
    }

    @Override
    public void ask(long groupId, boolean save, Consumer<Answers> then) {
        Encoder question = new Encoder().number(RequestHandler.CHANGE).number(groupId).flag(save);
        Callback.<StreamPeer, Optional<Reply>>all(
                List.copyOf(peers.all()),
                (peer, done) ->
                        requests.ask(
                                peer,
                                question,
                                REPLY_MILLIS,
                                Callback.of(
                                        in ->
                                                done.done(
                                                        Optional.of(
                                                                new Reply(
                                                                        peer.node(),
                                                                        ChangeReport.read(in),
                                                                        in.list(in::text)))),
                                        _ -> done.done(Optional.empty()))),
                Callback.of(
                        all ->
                                then.accept(
                                        combine(all.stream().flatMap(Optional::stream).toList())),
                        _ -> {}));
    }

    private Answers combine(List<Reply> replies) {
        Set<String> silent = new TreeSet<>(connected());
        Set<String> missing = new TreeSet<>(silent);
        missing.addAll(registered.get());
        replies.forEach(each -> missing.addAll(each.connected()));
        for (Reply each : replies) {
            silent.remove(each.node());
            missing.remove(each.node());
        }
        return new Answers(
                replies.stream().map(Reply::report).toList(),
                List.copyOf(silent),
                List.copyOf(missing));
    }

    void answer(Decoder in, Callback<Encoder> reply) {
        Encoder out = new Encoder();
        changes.report(
                in.number(),
                in.flag(),
                reply.after(own -> reply.done(own.writeTo(out).list(connected(), out::text))));
    }

    private List<String> connected() {
        return peers.all().stream().map(StreamPeer::node).toList();
    }

    @Override
    public void flushing() {
        flushing++;
        for (int i = 0; i < forwarders.size(); i++) {
            if (peers.leader(i) == null) {
                forwarders.get(i).failAll(ABANDONED);
            }
        }
    }

    @Override
    public void flushed() {
        flushing--;
    }

    /** That node may have reported without knowing of this one. */
    void sessionBegan() {
        if (flushing > 0) {
            forwarders.stream()
                    .filter(each -> !each.isIdle())
                    .forEach(each -> each.failAll(ABANDONED));
        }
    }

    @Override
    public void abandonRecords() {
        forwarders.forEach(each -> each.failAll(ABANDONED));
    }
}
