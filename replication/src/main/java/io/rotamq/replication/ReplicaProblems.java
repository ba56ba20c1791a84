package io.rotamq.replication;

import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.raft.ReplicaFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Tells the operator which replicas have failed, what happens next and what is theirs to do. */
final class ReplicaProblems {
    private ReplicaProblems() {}

    /** Those of this node, and those that others have reported; empty if there are none. */
    static String describe(LocalPeer local) {
        List<String> problems = new ArrayList<>();
        if (MajorityRecovery.isNeeded(local.topology())) {
            problems.add(MajorityRecovery.ADVICE);
        }
        for (GroupRecord group : local.topology().groups().values()) {
            ReplicaFault fault = local.host().fault(group.id());
            if (fault != null) {
                problems.add(describe(group, local.id(), fault));
            }
            for (String peer : group.damaged()) {
                if (!peer.equals(local.id())) {
                    problems.add(
                            "the replica of %s on %s is damaged"
                                    .formatted(group.name(), PeerRecord.nodeOf(peer)));
                }
            }
        }
        return String.join("; ", problems);
    }

    static String describe(GroupRecord group, String self, ReplicaFault fault) {
        return "the replica of %s on %s %s (%s): %s"
                .formatted(
                        group.name(),
                        PeerRecord.nodeOf(self),
                        fault.damaged() ? "is damaged" : "has failed",
                        fault.reason(),
                        fault.damaged() ? remedy(group, self) : "it is being restarted");
    }

    private static String remedy(GroupRecord group, String self) {
        if (group.voters().equals(Set.of(self))) {
            return "it is the only copy and is left as it is. If you cannot correct that, stop the"
                    + " node and move its data directory aside; `rotamq restore OLD_DIRECTORY`"
                    + " then recovers what its database holds, and `rotamq restore BACKUP` a"
                    + " backup";
        }
        int intact = group.voters().size() - group.damaged().size();
        if (!group.damaged().contains(self) && group.voters().contains(self)) {
            intact--;
        }
        return intact > group.voters().size() / 2
                ? "it will be rebuilt as soon as a majority of the replicas is running"
                : "too few intact replicas are left to rebuild it. Run `rotamq cluster recover"
                        + " --force` on one node";
    }

    /** Nothing could rebuild such a replica, so the node stops before it serves without it. */
    static void refuseFailedOnlyCopy(LocalPeer local) throws IOException {
        for (GroupRecord group : local.topology().groups().values()) {
            ReplicaFault fault = local.host().fault(group.id());
            if (fault != null
                    && group.isEstablished()
                    && group.voters().equals(Set.of(local.id()))) {
                local.host().close();
                throw new IOException(
                        "cannot open the replica of %s (%s): %s"
                                .formatted(
                                        group.name(), fault.reason(), remedy(group, local.id())));
            }
        }
    }
}
