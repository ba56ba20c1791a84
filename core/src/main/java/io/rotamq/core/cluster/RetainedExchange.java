package io.rotamq.core.cluster;

import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Frame.RetainedDigest;
import io.rotamq.core.link.Frame.RetainedDigest.Known;
import io.rotamq.core.link.Frame.RetainedWanted;
import io.rotamq.core.link.Link;
import io.rotamq.core.link.Link.Sent;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps the retained messages of all nodes alike. A change is sent to every peer at once, ahead of
 * what is sent to plain subscribers. When a stream to a peer comes up, the peer hears which
 * versions there are here and asks for what it lacks: that repairs whatever was lost before. What a
 * node got by asking it offers to the others, which may lack it too; when a node is lost for good,
 * the others compare what they have, for its last changes may have reached only some of them.
 *
 * <p>What there is to say to peers besides changes is owned by the first shard.
 */
final class RetainedExchange {
    private static final int FIRST = 0;

    private final LocalNode node;
    private final Peers peers;
    private final Link link;

    /** By the name of the peer, so that every run is alike. */
    private final NavigableMap<String, RetainedDebt> debts = new ConcurrentSkipListMap<>();

    RetainedExchange(LocalNode node, Peers peers, Link link) {
        this.node = node;
        this.peers = peers;
        this.link = link;
    }

    private RetainedDebt debt(Peer peer) {
        return debts.computeIfAbsent(
                peer.name(), name -> new RetainedDebt(peer, link, node.retained()));
    }

    /** A change that was made here; any shard. */
    void tell(Frame.Retained change) {
        List<String> topic = List.of(topic(change));
        for (Peer peer : peers.all()) {
            // Without a stream it hears of it when there is one.
            if (peer.isLive() && link.send(peer.name(), change) != Sent.QUEUED) {
                node.execute(FIRST, () -> debt(peer).owe(topic));
            }
        }
    }

    /**
     * A change has come from a peer; any shard.
     *
     * @param news whether it was not known here
     */
    void arrived(Peer peer, Frame.Retained change, boolean news) {
        RetainedDebt from = debts.get(peer.name());
        String topic = topic(change);
        if (from != null && from.arrived(topic, change.version()) && news && debts.size() > 1) {
            node.execute(FIRST, () -> others(peer).forEach(other -> other.news(topic)));
        }
    }

    private static String topic(Frame.Retained change) {
        return change.message().publish().topic().toString();
    }

    private List<RetainedDebt> others(Peer peer) {
        List<RetainedDebt> others = new ArrayList<>(debts.values());
        others.remove(debts.get(peer.name()));
        return others;
    }

    /** The first shard, as all below. */
    void digest(Peer peer, RetainedDigest digest) {
        List<RetainedDebt> others = others(peer);
        List<Known> wanted = new ArrayList<>();
        for (Known known : digest.topics()) {
            // Who offers again what it was asked for has lost the question, and so may the others.
            boolean again = debt(peer).awaited().contains(known.topic());
            if (node.retained().wants(known.topic(), known.version())
                    && (again || others.stream().noneMatch(other -> other.brings(known)))) {
                wanted.add(known);
            }
        }
        if (!wanted.isEmpty()) {
            debt(peer).offered(wanted);
        }
    }

    void wanted(Peer peer, RetainedWanted wanted) {
        debt(peer).owe(wanted.topics());
    }

    void up(Peer peer) {
        debt(peer).up();
    }

    /** What it had promised others may have too. */
    void down(Peer peer) {
        RetainedDebt debt = debt(peer);
        debt.down();
        Set<String> awaited = Set.copyOf(debt.awaited());
        if (!awaited.isEmpty()) {
            others(peer).forEach(other -> other.ask(awaited));
        }
    }

    /** After every shard has done what had come from it. */
    void dead(Peer peer) {
        down(peer);
        debt(peer).dead();
        AtomicInteger left = new AtomicInteger(node.shards());
        for (int i = 0; i < node.shards(); i++) {
            node.execute(
                    i,
                    () -> {
                        if (left.decrementAndGet() == 0) {
                            node.execute(FIRST, () -> others(peer).forEach(RetainedDebt::digest));
                        }
                    });
        }
    }

    void tick() {
        debts.values().forEach(RetainedDebt::tick);
    }
}
