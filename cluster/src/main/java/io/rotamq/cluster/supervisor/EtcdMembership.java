package io.rotamq.cluster.supervisor;

import io.rotamq.formats.address.Peer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A node's place in one etcd cluster, which it stores beside the member's data.
 *
 * @param self the address under which it is a member
 * @param id etcd's member id; 0 for a founding member until it has served
 * @param initialCluster etcd's flag of that name
 * @param voters as last seen
 */
record EtcdMembership(
        Founding founding, Peer self, long id, Role role, String initialCluster, Voters voters) {

    enum Role {
        /** Votes from the start, but has not seen a quorum yet. */
        FOUNDING,
        LEARNER,
        VOTER,
        /** Removed by the operator; does not join again. */
        RETIRED
    }

    /**
     * What tells one etcd cluster from another at the same addresses.
     *
     * @param generation above that of every cluster that its founder knew of
     * @param tickets of the founding members, by name
     */
    record Founding(long generation, String token, Map<String, String> tickets) {
        boolean invites(MemberReport report) {
            return report.ticket().equals(tickets.get(report.self().name()));
        }
    }

    /** The voting members at an index of etcd's log. */
    record Voters(List<Peer> peers, long index) {}

    static EtcdMembership founding(Founding founding, Peer self, List<Peer> peers) {
        return new EtcdMembership(
                founding,
                self,
                0,
                Role.FOUNDING,
                peers.stream()
                        .map(peer -> peer.name() + "=" + peer.url(Peer.Port.ETCD_PEER))
                        .collect(Collectors.joining(",")),
                new Voters(peers, 0));
    }

    EtcdMembership voting(long memberId, Voters seen) {
        return new EtcdMembership(founding, self, memberId, Role.VOTER, initialCluster, seen);
    }

    EtcdMembership retired() {
        return new EtcdMembership(founding, self, id, Role.RETIRED, initialCluster, voters);
    }

    boolean isIn(Founding other) {
        return founding.token().equals(other.token());
    }
}
