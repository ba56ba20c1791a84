package io.rotamq.core.stream.cluster;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.replica.Slots;
import io.rotamq.core.stream.OwnedPartitions;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.peer.CoalescedTask;
import io.rotamq.core.stream.peer.Peer;
import io.rotamq.core.stream.peer.PeerMessage.Append;
import io.rotamq.core.stream.peer.PeerMessage.AppendResult;
import io.rotamq.core.stream.peer.PeerMessage.Appended;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens and claims a stream's partitions when this node is elected for their slot, and gives them
 * up again. For a deleted stream it deletes their logs instead. Owned by the stream's shard.
 */
final class PartitionLeaders {
    private static final long RETRY_MILLIS = 1_000;

    /** How long an orderly change of leader waits for consumers, to repeat no delivery. */
    private static final long DRAIN_MILLIS = 1_000;

    private static final EventType STORAGE_FAILED = EventType.warning("stream_storage_failed");

    private final StreamDefinition definition;
    private final OwnedPartitions owned;
    private final StreamPeers peers;
    private final EventLoop loop;
    private final Consumer<Runnable> blocking;
    private final Waits waits;
    private final CoalescedTask announce;
    private final Map<Integer, Term> terms = new TreeMap<>();
    private final Set<Integer> purged = new TreeSet<>();
    private boolean deleted;

    PartitionLeaders(
            StreamDefinition definition,
            OwnedPartitions owned,
            StreamPeers peers,
            EventLoop loop,
            Consumer<Runnable> blocking,
            Waits waits) {
        this.definition = definition;
        this.owned = owned;
        this.peers = peers;
        this.loop = loop;
        this.blocking = blocking;
        this.waits = waits;
        this.announce = new CoalescedTask(loop, () -> peers.broadcast(peers.ownClaims()));
    }

    void elected(Slots.Leadership leadership, int slots) {
        for (int i = 0; i < definition.partitions(); i++) {
            if (SlotLeaderships.slotOf(definition, i, slots) == leadership.slot()) {
                Term term = new Term(i, leadership);
                terms.put(i, term);
                term.open();
            }
        }
    }

    void resign(int slot, Callback<List<List<Long>>> then) {
        Callback.all(termsOf(slot), Term::resign, then);
    }

    void revoked(int slot) {
        termsOf(slot).forEach(Term::end);
    }

    void close() {
        List.copyOf(terms.values()).forEach(Term::end);
    }

    void delete() {
        deleted = true;
        terms.values().forEach(Term::purge);
    }

    List<Integer> purged() {
        return List.copyOf(purged);
    }

    void receive(Peer from, Append batch) {
        Consumer<Appended> reply = result -> peers.send(from, result);
        Term term = terms.get(batch.partition());
        if (term == null || peers.ownEpoch(batch.partition()) == 0) {
            reply.accept(
                    new Appended(
                            batch.partition(),
                            batch.sequence(),
                            AppendResult.RETRY,
                            true,
                            List.of()));
        } else {
            term.receiver(from.node()).receive(batch, reply);
        }
    }

    private List<Term> termsOf(int slot) {
        return terms.values().stream().filter(each -> each.leadership.slot() == slot).toList();
    }

    /** This node's time as the leader of one partition. */
    private final class Term {
        private final int index;
        private final Slots.Leadership leadership;
        private final Map<String, AppendReceiver> receivers = new HashMap<>();

        /** Null until it is open. */
        private @Nullable Partition partition;

        private boolean over;

        Term(int index, Slots.Leadership leadership) {
            this.index = index;
            this.leadership = leadership;
        }

        AppendReceiver receiver(String node) {
            return receivers.computeIfAbsent(
                    node, _ -> new AppendReceiver(Objects.requireNonNull(partition), node));
        }

        void open() {
            blocking.accept(
                    () -> {
                        try {
                            Log log = leadership.logs().open(definition.logName(index));
                            loop.execute(() -> takeOver(log));
                        } catch (StoreException e) {
                            loop.execute(() -> retry(e, this::open));
                        }
                    });
        }

        private void takeOver(Log log) {
            if (!over) {
                Partition opening = owned.partition(index, log);
                opening.open(
                        Callback.of(_ -> opened(opening), problem -> retry(problem, this::open)));
            }
        }

        private void opened(Partition opened) {
            if (over) {
                return;
            }
            partition = opened;
            if (deleted) {
                purge();
            } else {
                // A subscription that fails to open keeps trying, and must not hold up publishers.
                owned.attach(opened, Callback.of(_ -> claim(), _ -> claim()));
            }
        }

        private void claim() {
            if (!over && !deleted) {
                setEpoch(leadership.epoch());
            }
        }

        private void setEpoch(long epoch) {
            peers.claim(index, epoch);
            announce.request();
        }

        void resign(Callback<List<Long>> then) {
            over = true;
            setEpoch(0);
            Partition open = partition;
            if (open == null) {
                then.done(List.of());
                return;
            }
            waits.until(
                    () -> !owned.hasInFlight(open),
                    DRAIN_MILLIS,
                    () -> {
                        owned.saveCursors(open, then);
                        owned.detach(open);
                    });
        }

        void end() {
            over = true;
            terms.remove(index);
            setEpoch(0);
            if (partition != null) {
                owned.detach(partition);
            }
        }

        void purge() {
            Partition open = partition;
            if (open != null) {
                setEpoch(0);
                owned.detach(open);
                open.log()
                        .delete(
                                Callback.of(
                                        _ -> purged.add(index),
                                        problem -> retry(problem, this::purge)));
            }
        }

        /** Silent if the term ends meanwhile, which is the usual cause. */
        private void retry(Exception problem, Runnable action) {
            loop.schedule(
                    loop.now() + RETRY_MILLIS,
                    () -> {
                        if (!over) {
                            loop.meter()
                                    .event(
                                            STORAGE_FAILED,
                                            LogSubject.of("stream", definition.name()),
                                            "partition " + index + ": " + problem.getMessage());
                            action.run();
                        }
                    });
        }
    }
}
