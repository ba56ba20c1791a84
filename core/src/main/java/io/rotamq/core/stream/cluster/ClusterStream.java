package io.rotamq.core.stream.cluster;

import io.rotamq.core.durablegroup.change.RunningChanges;
import io.rotamq.core.durablegroup.conversion.Cutover;
import io.rotamq.core.durablegroup.conversion.ImportProgress;
import io.rotamq.core.durablegroup.remote.ClusterGroup;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.OwnedPartitions;
import io.rotamq.core.stream.OwnedSource;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.StreamShard;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.RecordRange;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.core.stream.peer.PeerMessage;
import io.rotamq.core.stream.peer.PeerMessage.Append;
import io.rotamq.core.stream.peer.PeerMessage.Appended;
import io.rotamq.core.stream.peer.PeerMessage.CatalogApplied;
import io.rotamq.core.stream.peer.PeerMessage.CatalogUpdate;
import io.rotamq.core.stream.peer.PeerMessage.Claims;
import io.rotamq.core.stream.peer.PeerMessage.OfGroup;
import io.rotamq.core.stream.peer.PeerMessage.Purged;
import io.rotamq.core.stream.peer.PeerMessage.Refusal;
import io.rotamq.core.stream.peer.PeerMessage.Reply;
import io.rotamq.core.stream.peer.PeerMessage.Request;
import io.rotamq.core.stream.peer.PeerMessage.Sizes;
import io.rotamq.core.stream.peer.StreamPeer;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One stream on one node of a cluster: composes its parts and routes their messages. Owned by the
 * stream's shard; other threads {@link #post} to it.
 */
final class ClusterStream {
    /** Shorter than a shard's tick, so that none is missed. */
    static final long TICK_MILLIS = 50;

    private static final long REPORT_MILLIS = 1_000;
    private static final long IMPORT_POLL_MILLIS = 1_000;

    final Stream capture;
    final EventLoop loop;
    final StreamPeers peers;
    final OwnedPartitions owned;
    final PartitionLeaders leaders;
    final RemoteOperations operations;
    final Cutovers cutovers;
    final SlotReports reports;
    private final NodeContext node;
    private final Waits waits;
    private final Requests requests;
    private final RequestHandler handler;
    private final ChangeRequests changes;
    private final List<AppendForwarder> forwarders = new ArrayList<>();
    private final Map<Long, ClusterGroup> groups = new LinkedHashMap<>();
    private final Set<Integer> purged = new HashSet<>();
    private volatile StreamDefinition definition;
    private long nextReport;

    /** How many logs a deleted stream had. */
    private long logs;

    private boolean deleted;
    private boolean closed;

    /**
     * What the streams of a node share. Any shard.
     *
     * @param blocking opens logs
     * @param registered the nodes in the registry
     * @param owners the other nodes that may have queued messages: registered, or awaiting adoption
     * @param purged takes the identifier of a deleted stream whose logs are all gone
     */
    record NodeContext(
            String name,
            Producer producer,
            Consumer<Runnable> blocking,
            Map<Long, ClusterStream> streams,
            Supplier<Set<String>> registered,
            Supplier<List<String>> owners,
            SlotAssignments slots,
            LongConsumer purged) {}

    ClusterStream(StreamDefinition definition, StreamShard home, NodeContext node) {
        this.definition = definition;
        this.node = node;
        loop = home.loop();
        waits = new Waits(loop);
        peers = new StreamPeers(definition, new Loopback());
        owned = new OwnedPartitions(definition, home);
        requests = new Requests(peers, waits);
        leaders = new PartitionLeaders(definition, owned, peers, loop, node, waits, requests);
        reports = new SlotReports(peers, node.slots(), loop);
        operations = new RemoteOperations(peers, requests, waits, node.registered());
        cutovers = new Cutovers(peers, requests);
        changes =
                new ChangeRequests(
                        home.streams().changes(), peers, requests, node.registered(), forwarders);
        handler =
                new RequestHandler(
                        owned,
                        this::definition,
                        cutovers,
                        home.streams().imports(),
                        leaders,
                        changes);
        for (int i = 0; i < definition.partitions(); i++) {
            forwarders.add(new AppendForwarder(definition.name(), i, peers, node.producer(), loop));
        }
        capture = new Stream(definition, home, forwarders);
    }

    void post(Runnable action) {
        loop.execute(action);
    }

    /** Any thread. */
    StreamDefinition definition() {
        return definition;
    }

    /** Any thread. */
    RunningChanges.Local local() {
        return new RunningChanges.Local(capture, new OwnedSource(capture, owned), changes);
    }

    void start() {
        owned.open(ignored());
        tick();
    }

    /** Applies a definition; the callback follows the first commit of the added groups' cursors. */
    void update(
            StreamDefinition next,
            Map<Long, ClusterGroup> added,
            @Nullable Cutover cutover,
            Callback<List<Long>> then) {
        StreamDefinition previous = definition;
        definition = next;
        for (GroupDefinition old : previous.groups()) {
            GroupDefinition now = next.group(old.id()).orElse(null);
            if (now == null) {
                Objects.requireNonNull(groups.remove(old.id())).stop();
                owned.unsubscribe(old, ignored());
            } else if (!now.equals(old)) {
                Objects.requireNonNull(groups.get(old.id())).update(now);
            }
        }
        groups.putAll(added);
        added.forEach((id, each) -> {
            GroupDefinition defined = next.group(id).orElseThrow();
            owned.subscribe(defined, true, Cutover.of(cutover, defined), each::start, ignored());
        });
        owned.update(next, then);
        reports.update(previous, next);
        leaders.update(next);
    }

    void askImports(long groupId, Callback<List<ImportProgress>> then) {
        if (!peers.all().stream().map(StreamPeer::node).toList().containsAll(node.owners().get())) {
            then.done(List.of(ImportProgress.UNKNOWN));
            return;
        }
        Encoder question = new Encoder().number(RequestHandler.IMPORT).number(groupId);
        Callback.<StreamPeer, ImportProgress>all(
                peers.all().stream().filter(peer -> !peer.node().equals(node.name())).toList(),
                (peer, done) ->
                        requests.ask(
                                peer,
                                question,
                                IMPORT_POLL_MILLIS,
                                done.after(in -> done.done(ImportProgress.read(in)))),
                then);
    }

    /** For steps that fail only with a term, whose successor repeats them. */
    private static Callback<List<Long>> ignored() {
        return Callback.of(_ -> {}, _ -> {});
    }

    void withdrawWorkers() {
        groups.values().forEach(ClusterGroup::stop);
    }

    /** With the places that the stream had last, which this node may not have seen. */
    void delete(StreamDefinition last) {
        deleted = true;
        logs =
                last.partitions()
                        + last.slots().places().stream().filter(each -> !each.isSettled()).count();
        leaders.delete(last);
        stopServing();
    }

    void close() {
        closed = true;
        leaders.close();
        stopServing();
    }

    private void stopServing() {
        withdrawWorkers();
        groups.clear();
        forwarders.forEach(AppendForwarder::close);
        owned.stop();
    }

    void sessionChanged(String name, @Nullable StreamPeer next) {
        cutovers.sessionChanged();
        if (next != null) {
            changes.sessionBegan();
        }
        peers.sessionChanged(name, next);
        peersChanged();
    }

    private void peersChanged() {
        groups.values().forEach(ClusterGroup::peersChanged);
        forwarders.forEach(AppendForwarder::send);
    }

    void receive(StreamPeer from, PeerMessage message) {
        switch (message) {
            case Append batch -> leaders.receive(from, batch);
            case Appended reply -> forwarders.get(reply.partition()).receive(from, reply);
            case OfGroup each -> {
                ClusterGroup group = groups.get(each.groupId());
                if (group != null) {
                    group.receive(from, each);
                }
            }
            case Claims claims -> {
                peers.claimed(from, claims);
                peersChanged();
            }
            case Sizes sizes ->
                    sizes.partitions()
                            .forEach(each ->
                                    owned.retention()
                                            .reported(each.partition(), sizes.rangesOf(each)));
            case Purged report -> purged.addAll(report.partitions());
            case Request request ->
                    handler.handle(new Decoder(request.body()), requests.replyTo(from, request));
            case Reply reply -> requests.receive(reply);
            case Refusal refusal -> requests.receive(refusal);
            case PeerMessage.Copied report -> reports.receive(definition, report);
            case PeerMessage.Busy _ -> reports.leaderBusy(definition, from);
            case CatalogUpdate _, CatalogApplied _ -> {}
        }
        waits.poll();
    }

    private void tick() {
        if (closed && waits.isEmpty()) {
            return;
        }
        long now = loop.now();
        loop.schedule(now + TICK_MILLIS, this::tick);
        waits.poll();
        forwarders.forEach(each -> each.tick(now));
        capture.checkWriters();
        reports.tick(now, leaders.uncommitted());
        groups.values().forEach(each -> each.tick(now));
        if ((now >= nextReport || owned.retention().isReportDue()) && !closed) {
            nextReport = now + REPORT_MILLIS;
            report();
        }
    }

    private void report() {
        List<RecordRange> ranges = owned.retention().report();
        if (deleted) {
            peers.broadcast(new Purged(leaders.purged()));
            if (purged.size() == logs) {
                node.purged().accept(definition.id());
            }
        } else if (definition.retention().limitsSize()) {
            Sizes sizes = new Sizes(owned.sizes(), ranges);
            if (!sizes.partitions().isEmpty()) {
                peers.leaders().forEach(leader -> peers.send(leader, sizes));
            }
        }
    }

    /** Lets this node's publishers and workers use the same protocol, without encoding. */
    private final class Loopback implements StreamPeer {
        @Override
        public String node() {
            return node.name();
        }

        @Override
        public void send(long stream, PeerMessage message) {
            post(() -> receive(this, message));
        }
    }
}
