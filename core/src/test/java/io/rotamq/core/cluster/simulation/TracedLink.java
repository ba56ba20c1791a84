package io.rotamq.core.cluster.simulation;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.store.SnapshotItems;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A node's link that tells what goes over it. */
final class TracedLink implements Link {
    private final World world;
    private final String node;
    private final Link link;

    /** The chunks of the snapshots that are arriving, by request; only while tracing. */
    private final Map<Long, List<SnapshotItems.Item>> chunks = new HashMap<>();

    TracedLink(World world, String node, Link link) {
        this.world = world;
        this.node = node;
        this.link = link;
    }

    @Override
    public void listen(Listener listener) {
        link.listen(
                new Listener() {
                    @Override
                    public void received(String from, Frame frame) {
                        world.log(() -> from + " > " + node + " got " + Trace.of(joined(frame)));
                        listener.received(from, frame);
                    }

                    @Override
                    public void up(String to, long incarnation) {
                        world.log(() -> node + " > " + to + " up");
                        listener.up(to, incarnation);
                    }

                    @Override
                    public void down(String to, String reason) {
                        world.log(() -> node + " > " + to + " down: " + reason);
                        listener.down(to, reason);
                    }
                });
    }

    /**
     * The last chunk of a snapshot with the items of all, so that the trace can show its messages.
     */
    private Frame joined(Frame frame) {
        return switch (frame) {
            case Frame.Session(var id, var willDue, var items, var last) ->
                    new Frame.Session(id, willDue, joined(id, items, last), last);
            case Frame.Handover(var id, var client, var items, var last) ->
                    new Frame.Handover(id, client, joined(id, items, last), last);
            default -> frame;
        };
    }

    private List<SnapshotItems.Item> joined(long id, List<SnapshotItems.Item> items, boolean last) {
        List<SnapshotItems.Item> all = chunks.computeIfAbsent(id, _ -> new ArrayList<>());
        all.addAll(items);
        if (last) {
            chunks.remove(id);
        }
        return all;
    }

    @Override
    public void connect(String to, long incarnation, String address) {
        link.connect(to, incarnation, address);
    }

    @Override
    public void disconnect(String to) {
        link.disconnect(to);
    }

    @Override
    public Sent send(String to, Frame frame) {
        world.observers.forEach(each -> each.sends(node, to, frame));
        Sent sent = link.send(to, frame);
        world.log(() -> node + " > " + to + " " + Trace.of(frame) + " " + sent);
        return sent;
    }

    @Override
    public long silence(String from) {
        return link.silence(from);
    }
}
