package io.rotamq.core.stream.remote;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.stream.binding.GroupBinding;
import io.rotamq.core.stream.dispatch.ConsumerGroup;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.pace.SharedPace;
import io.rotamq.core.stream.peer.PeerMessage.Assignment;
import io.rotamq.core.stream.peer.PeerMessage.AttemptResults;
import io.rotamq.core.stream.peer.PeerMessage.Deliveries;
import io.rotamq.core.stream.peer.PeerMessage.Evict;
import io.rotamq.core.stream.peer.PeerMessage.Feedback;
import io.rotamq.core.stream.peer.PeerMessage.LeaseConfirmed;
import io.rotamq.core.stream.peer.PeerMessage.LeaseReported;
import io.rotamq.core.stream.peer.PeerMessage.Members;
import io.rotamq.core.stream.peer.PeerMessage.OfSubscription;
import io.rotamq.core.stream.peer.PeerMessage.PermitDemand;
import io.rotamq.core.stream.peer.PeerMessage.PermitGrant;
import io.rotamq.core.stream.peer.PeerMessage.RunningAttempts;
import io.rotamq.core.stream.peer.PeerMessage.Superseded;
import io.rotamq.core.stream.peer.StreamPeer;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.List;

/** Both sides of a durable subscription on one node. Owned by the stream's shard once started. */
public final class ClusterSubscription {
    private final RemoteGroup leaderSide;
    private final LocalConsumers consumerSide;
    private final SharedPace pace;
    private final SubscriptionDefinition initial;

    public ClusterSubscription(
            SubscriptionDefinition definition,
            StreamPeers peers,
            GroupBinding members,
            EventLoop loop) {
        initial = definition;
        pace = new SharedPace(definition.id(), peers, loop, this::untracked);
        leaderSide = new RemoteGroup(definition, peers, members, loop, pace);
        consumerSide = new LocalConsumers(definition, peers, members, loop, leaderSide);
    }

    private int untracked() {
        return consumerSide.untracked();
    }

    /** Announces this node's consumers, and returns those of all nodes. */
    public ConsumerGroup start() {
        consumerSide.start();
        pace.configure(initial.options());
        return leaderSide;
    }

    /** Withdraws this node's consumers. */
    public void stop() {
        consumerSide.stop();
    }

    /** Any thread. */
    public List<String> remoteConsumers() {
        return leaderSide.remoteClientIds();
    }

    public void update(SubscriptionDefinition next) {
        leaderSide.update(next);
        consumerSide.update(next);
        pace.configure(next.options());
    }

    /** A session or a partition's leader has changed. */
    public void peersChanged() {
        leaderSide.peersChanged();
        consumerSide.peersChanged();
        pace.peersChanged();
    }

    public void tick(long now) {
        leaderSide.tick();
        consumerSide.tick(now);
        pace.tick();
    }

    public void receive(StreamPeer from, OfSubscription message) {
        switch (message) {
            case Members members -> leaderSide.receive(from, members);
            case Assignment assignment -> leaderSide.receive(from, assignment);
            case Feedback feedback -> leaderSide.receive(from, feedback);
            case RunningAttempts running -> leaderSide.receive(from, running);
            case AttemptResults results -> leaderSide.receive(results);
            case LeaseReported report -> leaderSide.receive(from, report);
            case LeaseConfirmed confirmed -> consumerSide.receive(from, confirmed);
            case PermitDemand demand -> pace.receive(from, demand);
            case PermitGrant grant -> pace.receive(from, grant);
            case Deliveries batch -> consumerSide.receive(from, batch);
            case Evict evict -> consumerSide.evict(evict);
            case Superseded superseded -> consumerSide.receive(from, superseded);
        }
    }
}
