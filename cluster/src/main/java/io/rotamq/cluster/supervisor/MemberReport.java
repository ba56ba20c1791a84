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
 * @param leader the id of the member that led when it last served; 0 if that is unknown
 * @param demoted whether it should neither lead nor be used by clients
 */
record MemberReport(
        Peer self,
        List<Peer> listed,
        String ticket,
        @Nullable EtcdMembership membership,
        Health health,
        String fault,
        long leader,
        boolean demoted) {

    MemberReport(
            Peer self,
            List<Peer> listed,
            String ticket,
            @Nullable EtcdMembership membership,
            Health health) {
        this(self, listed, ticket, membership, health, "", 0, false);
    }

    MemberReport withHealth(Health health, String fault, long leader) {
        return new MemberReport(self, listed, ticket, membership, health, fault, leader, demoted);
    }

    MemberReport withDemoted(boolean demoted) {
        return new MemberReport(self, listed, ticket, membership, health, fault, leader, demoted);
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

    /** etcd's id of the member; 0 if it has none yet. */
    long id() {
        return membership == null ? 0 : membership.id();
    }

    boolean leads() {
        return leader != 0 && leader == id();
    }

    /** Whether it is fit to take the leadership from that member. */
    boolean canSucceed(MemberReport other) {
        return health == Health.SERVING
                && !demoted
                && membership != null
                && membership.role() == EtcdMembership.Role.VOTER
                && isInClusterOf(other)
                && id() != other.id();
    }

    boolean isInClusterOf(MemberReport other) {
        return membership != null
                && other.membership != null
                && membership.isIn(other.membership.founding());
    }

    long generation() {
        return membership == null ? 0 : membership.founding().generation();
    }
}
