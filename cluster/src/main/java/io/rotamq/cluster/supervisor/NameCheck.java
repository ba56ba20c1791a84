package io.rotamq.cluster.supervisor;

import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Finds out which process the cluster knows by a name. A machine's own view of an address may
 * differ from the others', so the peers are asked who answers there. Its calls block.
 *
 * @param witnesses the peers that answer
 */
record NameCheck(Connections connections, List<Peer> witnesses) {

    sealed interface Verdict {
        /** This process answers at its address. */
        record Own() implements Verdict {}

        /** Another process runs under this node's name. */
        record Taken(String reason) implements Verdict {}

        /** The peers do not reach this process at its address. */
        record Unreachable(String reason) implements Verdict {}

        /** No peer can look, and this machine does not reach its own address, as behind NAT. */
        record Unknown() implements Verdict {}
    }

    static NameCheck through(Connections connections, Collection<MemberReport> others) {
        return new NameCheck(connections, others.stream().map(MemberReport::self).toList());
    }

    /** {@code members} are etcd's, one of which may have this name at another address. */
    Verdict judge(MemberReport own, Collection<Peer> members) {
        Peer self = own.self();
        for (Peer member : members) {
            if (member.name().equals(self.name())
                    && !member.equals(self)
                    && reportAt(member).filter(there -> isRival(there, own)).isPresent()) {
                return taken(member);
            }
        }
        String obstacle = "";
        for (Peer witness : witnesses) {
            try {
                Optional<MemberReport> seen = connections.reportThrough(witness, self);
                if (seen.isPresent()) {
                    return compare(seen.get(), own);
                }
            } catch (IOException e) {
                obstacle =
                        "%s does not reach this node as %s: %s"
                                .formatted(witness.name(), self, e.getMessage());
            }
        }
        if (!obstacle.isEmpty()) {
            return new Verdict.Unreachable(obstacle);
        }
        return directly(self).map(there -> compare(there, own)).orElseGet(Verdict.Unknown::new);
    }

    private static Verdict compare(MemberReport there, MemberReport own) {
        if (there.ticket().equals(own.ticket())) {
            return new Verdict.Own();
        }
        return isRival(there, own)
                ? taken(own.self())
                : new Verdict.Unreachable(
                        "the node that answers as %s is %s"
                                .formatted(own.self(), there.self().name()));
    }

    private static boolean isRival(MemberReport there, MemberReport own) {
        return there.self().name().equals(own.self().name())
                && !there.ticket().equals(own.ticket());
    }

    private static Verdict taken(Peer rival) {
        return new Verdict.Taken(
                "another running node is named %s: stop it first, or give this one another cluster.node"
                        .formatted(rival));
    }

    /** The report of the node at that address, if this node or any witness reaches it. */
    Optional<MemberReport> reportAt(Peer peer) {
        Optional<MemberReport> found = directly(peer);
        for (int i = 0; i < witnesses.size() && found.isEmpty(); i++) {
            try {
                found = connections.reportThrough(witnesses.get(i), peer);
            } catch (IOException e) {
                // The next witness may reach it.
            }
        }
        return found;
    }

    private Optional<MemberReport> directly(Peer peer) {
        try {
            return Optional.of(connections.reportAt(peer));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
