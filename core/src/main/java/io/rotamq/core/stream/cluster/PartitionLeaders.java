package io.rotamq.core.stream.cluster;

import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.OwnedPartitions;
import io.rotamq.core.stream.log.OperationQueue;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.SlotMap.Place;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.move.SlotPlanner;
import io.rotamq.core.stream.peer.CoalescedTask;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.core.stream.peer.PeerMessage;
import io.rotamq.core.stream.peer.PeerMessage.Append;
import io.rotamq.core.stream.peer.PeerMessage.AppendResult;
import io.rotamq.core.stream.peer.PeerMessage.Appended;
import io.rotamq.core.stream.peer.StreamPeer;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Keeps a {@link PartitionTerm} for each partition of a stream in each slot that this node leads,
 * and connects the terms to the stream and to other nodes. Owned by the stream's shard.
 */
final class PartitionLeaders {
    private static final long MOVE_REPLY_MILLIS = 10_000;

    /** Lets one partition at a time copy itself here, which bounds memory and spares the links. */
    final OperationQueue copies;

    private final OwnedPartitions owned;
    private final StreamPeers peers;
    private final EventLoop loop;
    private final ClusterStream.NodeContext node;
    private final Waits waits;
    private final Requests requests;
    private final CoalescedTask announce;
    private final Map<Integer, SlotTerms> led = new TreeMap<>();

    /** The latest of each partition, which may have stopped. */
    private final Map<Integer, ServedPartition> served = new TreeMap<>();

    private final Set<Integer> purged = new TreeSet<>();
    private StreamDefinition definition;
    private List<Place> places = List.of();
    private int slotCount;
    private long attempts;
    private boolean deleted;

    private record SlotTerms(Slots.Leadership leadership, Map<Integer, PartitionTerm> terms) {}

    PartitionLeaders(
            StreamDefinition definition,
            OwnedPartitions owned,
            StreamPeers peers,
            EventLoop loop,
            ClusterStream.NodeContext node,
            Waits waits,
            Requests requests) {
        this.definition = definition;
        this.owned = owned;
        this.peers = peers;
        this.loop = loop;
        this.node = node;
        this.waits = waits;
        this.requests = requests;
        this.copies = new OperationQueue(loop);
        this.announce = new CoalescedTask(loop, () -> peers.broadcast(peers.ownClaims()));
    }

    void elected(Slots.Leadership leadership, int slots) {
        slotCount = slots;
        revoked(leadership.slot());
        led.put(leadership.slot(), new SlotTerms(leadership, new TreeMap<>()));
        update(definition);
    }

    void update(StreamDefinition next) {
        definition = next;
        places = SlotPlanner.places(next, slotCount);
        for (SlotTerms slot : led.values()) {
            for (int i = 0; i < places.size(); i++) {
                if (places.get(i).slots().contains(slot.leadership().slot())) {
                    slot.terms()
                            .computeIfAbsent(
                                    i,
                                    index ->
                                            new PartitionTerm(
                                                    index, slot.leadership(), this, loop));
                }
            }
            slot.terms().values().forEach(PartitionTerm::advance);
        }
    }

    void prepareToResign(Slots.Leadership leadership, Callback<List<Boolean>> then) {
        Callback.all(termsOf(leadership), PartitionTerm::prepareToResign, then);
    }

    void resign(Slots.Leadership leadership, Callback<List<List<Long>>> then) {
        List<PartitionTerm> terms = termsOf(leadership);
        led.values().removeIf(each -> each.leadership().equals(leadership));
        Callback.all(terms, PartitionTerm::resign, then);
    }

    /** None if that leadership has ended. */
    private List<PartitionTerm> termsOf(Slots.Leadership leadership) {
        SlotTerms slot = led.get(leadership.slot());
        return slot != null && slot.leadership().equals(leadership)
                ? List.copyOf(slot.terms().values())
                : List.of();
    }

    /**
     * Runs {@code then} once every node knows this node's claims, and its earlier results have
     * arrived, or it has failed to reply.
     */
    void fence(Runnable then) {
        peers.broadcast(peers.ownClaims());
        Encoder question = new Encoder().number(RequestHandler.FENCE);
        Callback.<StreamPeer, Boolean>all(
                List.copyOf(peers.all()),
                (peer, done) ->
                        requests.ask(
                                peer,
                                question,
                                ServedPartition.DRAIN_MILLIS,
                                Callback.of(_ -> done.done(true), _ -> done.done(false))),
                Callback.of(_ -> then.run(), _ -> then.run()));
    }

    /** In a later task, which follows those that send the groups' pending results. */
    void answerFence(Callback<Encoder> reply) {
        loop.execute(() -> reply.done(new Encoder()));
    }

    void revoked(int slot) {
        SlotTerms ended = led.remove(slot);
        if (ended != null) {
            ended.terms().values().forEach(PartitionTerm::end);
        }
    }

    void close() {
        List.copyOf(led.keySet()).forEach(this::revoked);
    }

    /** Deletes the logs instead of serving them. */
    void delete(StreamDefinition last) {
        deleted = true;
        update(last);
    }

    /** Partitions, and beyond their number those whose second log of a move is gone. */
    List<Integer> purged() {
        return List.copyOf(purged);
    }

    void purged(int partition, boolean home) {
        purged.add(home ? partition : definition.partitions() + partition);
    }

    void receive(StreamPeer from, Append batch) {
        ServedPartition partition = served.get(batch.partition());
        AppendReceiver receiver = partition == null ? null : partition.receiver(from.node());
        if (receiver == null) {
            peers.send(
                    from,
                    new Appended(
                            batch.partition(),
                            batch.sequence(),
                            AppendResult.RETRY,
                            true,
                            List.of(),
                            List.of()));
        } else {
            receiver.receive(batch, result -> peers.send(from, result));
        }
    }

    /** The records that await their commit in the partitions of this node. */
    int uncommitted() {
        int records = 0;
        for (ServedPartition each : served.values()) {
            records += each.uncommitted();
        }
        return records;
    }

    /** Answers {@link #askSource}. */
    void answerMove(Decoder in, Callback<Encoder> reply) {
        int partition = in.integer();
        Place asked = new Place(in.integer(), in.integer(), in.integer(), Place.NO_SLOT);
        SlotTerms slot = led.get(asked.slot());
        PartitionTerm term = slot == null ? null : slot.terms().get(partition);
        if (term == null || deleted || !asked.equals(place(partition))) {
            reply.failed(StreamException.unavailable("slot " + asked.slot() + " has a new leader"));
        } else {
            term.answer(in, reply);
        }
    }

    void askSource(int partition, Consumer<Encoder> question, Callback<Decoder> then) {
        Place place = place(partition);
        String name = node.slots().leader(place.slot());
        StreamPeer leader =
                peers.all().stream()
                        .filter(each -> each.node().equals(name))
                        .findAny()
                        .orElse(null);
        if (leader == null) {
            then.failed(
                    StreamException.unavailable(
                            "slot " + place.slot() + " has no reachable leader"));
            return;
        }
        Encoder out = new Encoder().number(RequestHandler.MOVE).number(partition);
        question.accept(out.number(place.slot()).number(place.moves()).number(place.target()));
        requests.ask(leader, out, MOVE_REPLY_MILLIS, then);
    }

    /** The low bits count, and an epoch is of one leader. */
    long nextAttempt(Slots.Leadership leadership) {
        return (leadership.epoch() << Short.SIZE) + ++attempts;
    }

    void copied(int partition, long offset) {
        peers.broadcast(new PeerMessage.Copied(partition, offset));
    }

    /**
     * Changes a place in the catalog if it is still {@code from}; {@code then} follows any outcome.
     */
    void record(int partition, Place from, Place to, Runnable then) {
        node.slots().record(definition.id(), partition, from, to, () -> loop.execute(then));
    }

    void open(Slots.Leadership leadership, int partition, Callback<Log> then) {
        String name = definition.logName(partition);
        node.blocking()
                .accept(() -> {
                    try {
                        Log log = leadership.logs().open(name);
                        loop.execute(() -> then.done(log));
                    } catch (StoreException e) {
                        loop.execute(() ->
                                then.failed(
                                        StreamException.unavailable(
                                                String.valueOf(e.getMessage()))));
                    }
                });
    }

    Partition partition(int index, Log log) {
        return owned.partition(index, log);
    }

    /** A term of the slot that the partition has left may not know yet that it is deposed. */
    ServedPartition serve(Partition open, int moves, long epoch) {
        ServedPartition next =
                new ServedPartition(
                        open,
                        moves,
                        owned,
                        waits,
                        claim -> {
                            peers.claim(open.index(), claim);
                            announce.request();
                        });
        ServedPartition previous = served.get(open.index());
        if (previous != null && previous.moves > moves && !previous.partition.isClosed()) {
            next.stop();
            return next;
        }
        if (previous != null) {
            previous.stop();
        }
        served.put(open.index(), next);
        next.start(epoch);
        return next;
    }

    Place place(int partition) {
        return places.get(partition);
    }

    int wantedSlots() {
        return definition.slots().wanted();
    }

    boolean isDeleted() {
        return deleted;
    }

    String name() {
        return definition.name();
    }
}
