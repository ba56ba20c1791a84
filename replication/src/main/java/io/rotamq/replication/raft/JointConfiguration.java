package io.rotamq.replication.raft;

import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * A replica whose log ends at the joint configuration that adds or removes it. Ratis starts it
 * without a vote until it hears from a leader, but the others may need that vote to elect one.
 *
 * <p>Ratis closes a replica that is being removed at each election timeout. {@link
 * RaftHost#restartFailed} brings it back, so it votes in between.
 */
final class JointConfiguration {
    private JointConfiguration() {}

    /** Gives it the vote that it had before it stopped. No Raft message may reach it meanwhile. */
    static void restoreVote(RaftServer.Division division) {
        RaftConfiguration configuration = division.getRaftConf();
        boolean voter =
                Stream.concat(
                                configuration.getCurrentPeers().stream(),
                                configuration.getPreviousPeers().stream())
                        .anyMatch(peer -> peer.getId().equals(division.getId()));
        if (voter && division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
            RatisInternals.call(division, "startAsPeer", RaftPeerRole.FOLLOWER);
        }
    }
}
