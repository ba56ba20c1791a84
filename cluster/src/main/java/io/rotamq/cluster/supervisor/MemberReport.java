package io.rotamq.cluster.supervisor;

import io.rotamq.formats.address.Peer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a peer tells the others about its etcd member.
 *
 * @param listed its {@code cluster.peers}
 * @param ticket random, and new whenever the process starts or its membership changes. A founding
 *     names its members by their tickets, so a wiped disk cannot take its former vote again
 * @param membership null without one
 * @param fault why its etcd does not run; empty if it does, or if that is unknown
 */
record MemberReport(
        Peer self,
        List<Peer> listed,
        String ticket,
        @Nullable EtcdMembership membership,
        Health health,
        String fault) {

    MemberReport(
            Peer self,
            List<Peer> listed,
            String ticket,
            @Nullable EtcdMembership membership,
            Health health) {
        this(self, listed, ticket, membership, health, "");
    }

    enum Health {
        /** It has just answered a linearizable read, so its cluster has a quorum. */
        SERVING,
        WAITING,
        /** Its etcd keeps failing, and the data is known to be the cause. */
        DAMAGED
    }

    boolean isServing() {
        return health == Health.SERVING && membership != null;
    }

    /** Its membership, unless its etcd cannot or must not run with it. */
    @Nullable EtcdMembership usable() {
        return membership != null
                        && health != Health.DAMAGED
                        && membership.role() != EtcdMembership.Role.RETIRED
                        && membership.self().equals(self)
                ? membership
                : null;
    }

    long generation() {
        return membership == null ? 0 : membership.founding().generation();
    }
}
