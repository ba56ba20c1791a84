package io.rotamq.core.stream.cluster;

import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.model.SlotMap.Place;
import io.rotamq.core.stream.model.SlotStatus;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.move.LeaderLoad;
import io.rotamq.core.stream.move.SlotPlanner;
import io.rotamq.core.stream.peer.PeerMessage;
import io.rotamq.core.stream.peer.StreamPeer;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** What leaders tell all nodes about a stream's moves and load. Owned by the stream's shard. */
final class SlotReports {
    private static final EventType LEADER_BUSY = EventType.warning("stream_leader_busy");

    private final StreamPeers peers;
    private final SlotAssignments slots;
    private final EventLoop loop;
    private final LeaderLoad load = new LeaderLoad();
    private final Map<Integer, Long> copied = new ConcurrentHashMap<>();
    private volatile String busyLeader = "";
    private long busyUntil;

    SlotReports(StreamPeers peers, SlotAssignments slots, EventLoop loop) {
        this.peers = peers;
        this.slots = slots;
        this.loop = loop;
    }

    /** Any thread. */
    SlotStatus status(StreamDefinition stream) {
        SlotPlanner planner = slots.planner();
        int useful = Math.min(stream.partitions(), Math.min(planner.nodes(), planner.limit()));
        return new SlotStatus(
                SlotPlanner.places(stream, planner.count()),
                Map.copyOf(copied),
                busyLeader,
                useful);
    }

    void update(StreamDefinition previous, StreamDefinition next) {
        if (!next.slots().equals(previous.slots())) {
            List<Place> places = next.slots().places();
            copied.keySet()
                    .removeIf(
                            each -> places.isEmpty() || places.get(each).target() == Place.NO_SLOT);
            busyLeader = "";
        }
    }

    void receive(StreamDefinition stream, PeerMessage.Copied report) {
        if (!stream.slots().isSettled()) {
            copied.put(report.partition(), report.offset());
        }
    }

    void leaderBusy(StreamDefinition stream, StreamPeer leader) {
        busyLeader = leader.node();
        busyUntil = loop.now() + LeaderLoad.WINDOW_MILLIS * 3 / 2;
        if (leader.node().equals(peers.self())) {
            status(stream)
                    .advice(stream.name())
                    .ifPresent(advice ->
                            loop.meter()
                                    .event(
                                            LEADER_BUSY,
                                            LogSubject.of("stream", stream.name()),
                                            advice));
        }
    }

    void tick(long now, int uncommitted) {
        if (load.sample(now, uncommitted)) {
            peers.broadcast(new PeerMessage.Busy());
        } else if (now >= busyUntil && !busyLeader.isEmpty()) {
            busyLeader = "";
        }
    }
}
