package io.rotamq.cluster.supervisor;

import io.rotamq.formats.address.Peer;
import java.util.List;

/**
 * The peers' etcd as one node sees it.
 *
 * @param problem what is wrong; empty if nothing is
 * @param members the voters, and the listed peers that are none
 * @param restarts how often the local member has ended or was killed
 * @param databaseBytes of the local member; 0 if there is none
 * @param leader the node whose member leads; empty if that is not known
 */
public record SupervisorStatus(
        String problem, List<Member> members, long restarts, long databaseBytes, String leader) {

    public SupervisorStatus(
            String problem, List<Member> members, long restarts, long databaseBytes) {
        this(problem, members, restarts, databaseBytes, "");
    }

    /** A peer's member. */
    public record Member(Peer peer, State state) {}

    public enum State {
        SERVING,
        /** Its node runs, but the member is starting, hangs or has no quorum. */
        WAITING,
        /** Its node does not answer. */
        DOWN,
        /** Listed, but not a voter: not started yet, joining or removed. */
        ABSENT
    }

    public boolean hasVoter(String node) {
        return members.stream()
                .anyMatch(member ->
                        member.peer().name().equals(node) && member.state() != State.ABSENT);
    }

    public long count(State state) {
        return members.stream().filter(member -> member.state() == state).count();
    }
}
