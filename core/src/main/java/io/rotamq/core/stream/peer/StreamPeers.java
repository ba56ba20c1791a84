package io.rotamq.core.stream.peer;

import io.rotamq.core.stream.model.StreamDefinition;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that one stream can reach, this one included, and which of them leads each partition:
 * the one that claims the highest epoch, unless that claim has been overtaken before. Owned by the
 * stream's shard.
 */
public final class StreamPeers {
    private final long stream;
    private final StreamPeer self;
    private final Map<String, StreamPeer> peers = new TreeMap<>();
    private final Map<String, List<Long>> claims = new TreeMap<>();
    private final long[] ownEpochs;
    private final long[] epochs;
    private final @Nullable StreamPeer[] leaders;
    private final @Nullable String[] lastLeaders;
    private List<StreamPeer> distinctLeaders = List.of();

    /**
     * The standing claims of leaders that were deposed and have not noticed. Such a leader must not
     * return when its successor goes, or it would deliver jobs that have been finished since.
     */
    private final Set<Claim> overtaken = new HashSet<>();

    private record Claim(String node, int partition, long epoch) {}

    public StreamPeers(StreamDefinition definition, StreamPeer self) {
        this.stream = definition.id();
        this.self = self;
        ownEpochs = new long[definition.partitions()];
        epochs = new long[ownEpochs.length];
        leaders = new StreamPeer[ownEpochs.length];
        lastLeaders = new String[ownEpochs.length];
        peers.put(self.node(), self);
    }

    public String self() {
        return self.node();
    }

    public int partitions() {
        return epochs.length;
    }

    public Collection<StreamPeer> all() {
        return peers.values();
    }

    public boolean isOpen(StreamPeer peer) {
        return peer.equals(peers.get(peer.node()));
    }

    public void send(StreamPeer to, PeerMessage message) {
        to.send(stream, message);
    }

    public void broadcast(PeerMessage message) {
        all().forEach(peer -> send(peer, message));
    }

    public void sessionChanged(String node, @Nullable StreamPeer next) {
        claims.remove(node);
        if (next == null) {
            peers.remove(node);
        } else {
            peers.put(node, next);
            send(next, ownClaims());
        }
        elect();
    }

    /**
     * Sets this node's epoch for a partition, or 0; {@link #ownClaims} must be broadcast after it.
     */
    public void claim(int partition, long epoch) {
        ownEpochs[partition] = epoch;
    }

    public long ownEpoch(int partition) {
        return ownEpochs[partition];
    }

    public PeerMessage.Claims ownClaims() {
        return new PeerMessage.Claims(Arrays.stream(ownEpochs).boxed().toList());
    }

    public void claimed(StreamPeer from, PeerMessage.Claims message) {
        claims.put(from.node(), message.epochs());
        elect();
    }

    public @Nullable StreamPeer leader(int partition) {
        return leaders[partition];
    }

    /** The current leader, or else the latest. */
    public @Nullable String lastLeader(int partition) {
        return lastLeaders[partition];
    }

    /** The nodes that lead at least one partition. */
    public List<StreamPeer> leaders() {
        return distinctLeaders;
    }

    /** 0 without a leader. */
    public long epoch(int partition) {
        return epochs[partition];
    }

    public List<Long> epochs() {
        return Arrays.stream(epochs).boxed().toList();
    }

    private void elect() {
        long[] earlierEpochs = epochs.clone();
        @Nullable String[] earlierLeaders = lastLeaders.clone();
        Arrays.fill(epochs, 0);
        Arrays.fill(leaders, null);
        claims.forEach((node, claimed) -> {
            for (int i = 0; i < epochs.length; i++) {
                if (claimed.get(i) > epochs[i]
                        && !overtaken.contains(new Claim(node, i, claimed.get(i)))) {
                    epochs[i] = claimed.get(i);
                    leaders[i] = peers.get(node);
                    lastLeaders[i] = node;
                }
            }
        });
        distinctLeaders = Arrays.stream(leaders).filter(Objects::nonNull).distinct().toList();
        for (int i = 0; i < epochs.length; i++) {
            String earlier = earlierLeaders[i];
            if (earlier != null && earlierEpochs[i] != 0 && earlierEpochs[i] < epochs[i]) {
                overtaken.add(new Claim(earlier, i, earlierEpochs[i]));
            }
        }
        // Epochs can begin again after a restore, so nothing outlasts the claim or its session.
        overtaken.removeIf(claim -> !stands(claim));
    }

    private boolean stands(Claim claim) {
        List<Long> claimed = claims.get(claim.node());
        return claimed != null && claimed.get(claim.partition()) == claim.epoch();
    }

    /** The identifier of the stream. */
    public long stream() {
        return stream;
    }
}
