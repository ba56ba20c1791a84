package io.rotamq.server.monitoring.status;

import io.rotamq.cluster.supervisor.SupervisorStatus;
import io.rotamq.replication.ReplicationStatus;
import java.util.List;
import java.util.Optional;

/** The cluster's status, for the admin API. Thread-safe. */
public interface Membership {
    /** For a standalone broker. */
    Membership STANDALONE = Optional::empty;

    /** This node's name; {@code local} for a standalone broker. */
    default String node() {
        return "local";
    }

    /** Empty for a standalone broker. */
    Optional<Status> status();

    /** Why the node refuses all clients although it listens; empty if it does not. */
    default Optional<String> admissionObstacle() {
        return Optional.empty();
    }

    /** Empty while the node replicates nothing. */
    default Optional<ReplicationStatus> replicationStatus() {
        return Optional.empty();
    }

    /** Empty unless the peers run etcd themselves. */
    default Optional<SupervisorStatus> supervisedEtcd() {
        return Optional.empty();
    }

    /**
     * The cluster as one node sees it.
     *
     * @param problem what is wrong; empty if nothing is
     * @param remoteRecords the number of other nodes' records in etcd
     * @param localRecords the number of records that this node publishes in etcd
     * @param unconfirmedRecords how many of those etcd has not confirmed
     * @param owners sessions whose owner is known
     */
    record Status(
            String node,
            long incarnation,
            String problem,
            int remoteRecords,
            int localRecords,
            int unconfirmedRecords,
            int owners,
            Etcd etcd,
            List<Peer> peers) {}

    /**
     * The state of the etcd client.
     *
     * @param watchLagMillis the time since the watch's last response; -1 if there is no watch
     * @param requests the total, without keep-alives
     */
    record Etcd(
            boolean serving, long watchLagMillis, long revision, long requests, long leasesLost) {}

    /**
     * Another node.
     *
     * @param registered whether etcd has it
     * @param overPeerLimit whether it exceeds the peer limit, so that its non-shared subscribers
     *     get nothing from this node
     * @param breaker the state of the link's circuit breaker
     */
    record Peer(
            String node,
            String address,
            String software,
            boolean registered,
            boolean reachable,
            boolean overPeerLimit,
            String breaker,
            int members,
            long queuedBytes,
            double roundTripMillis,
            long framesSent,
            long framesReceived,
            String lastFailure) {}
}
