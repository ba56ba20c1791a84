package io.rotamq.replication.raft;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * A replica whose log ends at the joint configuration that adds it. Ratis starts it without a vote
 * until it hears from a leader, but the others may already need that vote to elect one.
 */
final class JointConfiguration {
    private JointConfiguration() {}

    /** Gives it the vote that it had before it stopped. No Raft message may reach it meanwhile. */
    static void restoreVote(RaftServer.Division division) {
        boolean added =
                division.getRaftConf().getCurrentPeers().stream()
                        .anyMatch(peer -> peer.getId().equals(division.getId()));
        if (added && division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
            RatisInternals.call(division, "startAsPeer", RaftPeerRole.FOLLOWER);
        }
    }
}
