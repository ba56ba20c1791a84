package io.rotamq.core.cluster;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One node's link in a {@link SimNetwork}, which does everything. */
public final class SimLink implements Link {
    final String node;
    final long incarnation;
    final Map<String, Long> wanted = new TreeMap<>();
    boolean dead;
    private final SimNetwork network;
    private @Nullable Listener listener;

    SimLink(SimNetwork network, String node, long incarnation) {
        this.network = network;
        this.node = node;
        this.incarnation = incarnation;
    }

    boolean wants(SimLink other) {
        Long process = wanted.get(other.node);
        return process != null && process == other.incarnation;
    }

    Listener listener() {
        Listener told = listener;
        if (told == null) {
            throw new IllegalStateException("nobody listens");
        }
        return told;
    }

    @Override
    public void listen(Listener listener) {
        this.listener = listener;
    }

    @Override
    public void connect(String peer, long process, String address) {
        Long before = wanted.put(peer, process);
        network.wanted();
        if (before != null && before != process) {
            network.part(this, peer);
        }
    }

    @Override
    public void disconnect(String peer) {
        if (wanted.remove(peer) != null) {
            network.part(this, peer);
        }
    }

    @Override
    public Sent send(String peer, Frame frame) {
        return dead ? Sent.DOWN : network.send(this, peer, frame);
    }

    @Override
    public long silence(String peer) {
        return network.hears(this, peer) ? 0 : Long.MAX_VALUE;
    }
}
