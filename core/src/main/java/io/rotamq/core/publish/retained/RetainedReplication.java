package io.rotamq.core.publish.retained;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Frame.RetainedDigest.Known;
import io.rotamq.core.cluster.link.Link;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Replicates retained messages to all nodes. A change is broadcast at once, ahead of the copies for
 * non-shared subscribers. Anti-entropy repairs lost broadcasts: when a link comes up, the peer gets
 * a digest of versions and requests those it lacks, then advertises them to the others. When a node
 * dies the survivors exchange digests, since its last changes may have reached only some.
 *
 * <p>Owned by the first shard, except where a method says otherwise.
 */
public final class RetainedReplication {
    private final RetainedStore store;
    private final Link link;
    private final Host host;

    /** Sorted by peer name, so that simulations repeat. */
    private final NavigableMap<String, PeerSync> syncs = new ConcurrentSkipListMap<>();

    public RetainedReplication(RetainedStore store, Link link, Host host) {
        this.store = store;
        this.link = link;
        this.host = host;
    }

    /** The cluster membership and the owning shard; any thread. */
    public interface Host {
        void forEachLivePeer(Consumer<String> action);

        /** Runs an action on the first shard. */
        void execute(Runnable action);

        /** Runs an action on the first shard once every shard has run its queued tasks. */
        void afterAllShards(Runnable action);
    }

    private PeerSync sync(String peer) {
        return syncs.computeIfAbsent(peer, name -> new PeerSync(name, link, store));
    }

    /** Any shard. */
    void broadcast(Frame.Retained change) {
        host.forEachLivePeer(peer -> {
            if (link.send(peer, change) != Link.Sent.QUEUED) {
                host.execute(() -> sync(peer).enqueue(List.of(topic(change))));
            }
        });
    }

    /** A peer's change was received, and applied unless it was stale; any shard. */
    public void arrived(String peer, Frame.Retained change, boolean applied) {
        PeerSync from = syncs.get(peer);
        String topic = topic(change);
        if (from != null && from.arrived(topic, change.version()) && applied && syncs.size() > 1) {
            host.execute(() -> others(peer).forEach(other -> other.advertise(topic)));
        }
    }

    private static String topic(Frame.Retained change) {
        return change.message().publish().topic().toString();
    }

    private List<PeerSync> others(String peer) {
        List<PeerSync> others = new ArrayList<>(syncs.values());
        others.remove(syncs.get(peer));
        return others;
    }

    /** Requests the newer versions of a digest that no other peer is about to send. */
    public void digest(String peer, Frame.RetainedDigest digest) {
        List<PeerSync> others = others(peer);
        List<Known> wanted = new ArrayList<>();
        for (Known known : digest.topics()) {
            // A repeated advert means that the request was lost, as those to other peers may have
            // been.
            boolean again = sync(peer).awaited().contains(known.topic());
            if (store.wants(known.topic(), known.version())
                    && (again || others.stream().noneMatch(other -> other.willSend(known)))) {
                wanted.add(known);
            }
        }
        if (!wanted.isEmpty()) {
            sync(peer).offered(wanted);
        }
        if (digest.last()) {
            redirect(peer, sync(peer).digestEnded());
        }
    }

    /** Makes a peer request again what it lacks, and stop waiting for anything else. */
    public void repeatDigest(String peer) {
        sync(peer).digestIfIdle();
    }

    public void wanted(String peer, Frame.RetainedWanted wanted) {
        sync(peer).enqueue(wanted.topics());
    }

    public void up(String peer) {
        sync(peer).up();
    }

    /** Redirects the requests that the peer has not answered to the other peers. */
    public void down(String peer) {
        PeerSync sync = sync(peer);
        sync.down();
        redirect(peer, new LinkedHashSet<>(sync.awaited()));
    }

    private void redirect(String peer, Set<String> topics) {
        if (!topics.isEmpty()) {
            others(peer).forEach(other -> other.request(topics));
        }
    }

    public void dead(String peer) {
        down(peer);
        sync(peer).dead();
        host.afterAllShards(() -> others(peer).forEach(PeerSync::digest));
    }

    public void tick() {
        syncs.values().forEach(PeerSync::tick);
    }

    /** Whether every registered peer was told all versions. */
    public boolean hasSentDigests() {
        List<String> live = new ArrayList<>();
        host.forEachLivePeer(live::add);
        return live.stream().allMatch(peer -> sync(peer).hasSentDigest());
    }

    /** Whether the peer has newer versions that it has not sent yet; any shard. */
    public boolean awaits(String peer) {
        PeerSync sync = syncs.get(peer);
        return sync != null && !sync.awaited().isEmpty();
    }
}
