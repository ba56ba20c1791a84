package io.rotamq.replication.raft;

import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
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

    /**
     * When two replicas become one, the one that leaves may have the joint configuration alone. It
     * cannot lead, and would refuse its vote to the other's shorter log for good. But every quorum
     * includes that candidate, so what it lacks was never committed, and it counts as up to date.
     *
     * @param committed guards against a candidate whose disk has lost entries
     */
    static RequestVoteRequestProto withoutUncommittedLead(
            RequestVoteRequestProto request, RaftServer.Division division, long committed) {
        RaftConfiguration configuration = division.getRaftConf();
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        boolean inEveryQuorum =
                ids(configuration.getCurrentPeers()).equals(Set.of(candidate))
                        && ids(configuration.getPreviousPeers())
                                .equals(Set.of(candidate, division.getId()));
        return inEveryQuorum
                        && last != null
                        && request.getCandidateLastEntry().getIndex() >= committed
                ? request.toBuilder().setCandidateLastEntry(last.toProto()).build()
                : request;
    }

    private static Set<RaftPeerId> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(RaftPeer::getId).collect(Collectors.toSet());
    }

    /** Gives it the vote that it had before it stopped. No Raft message may reach it meanwhile. */
    static void restoreVote(RaftServer.Division division) {
        RaftConfiguration configuration = division.getRaftConf();
        boolean voter =
                Stream.concat(
                                configuration.getCurrentPeers().stream(),
                                configuration.getPreviousPeers().stream())
                        .anyMatch(peer -> peer.getId().equals(division.getId()));
        if (voter && division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
            RatisInternals.resolve().startAsFollower(division);
        }
    }
}
