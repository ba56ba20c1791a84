package io.rotamq.cluster;

/**
 * The counters and current state of the connection to etcd.
 *
 * @param writes applied writes
 * @param conflicts conditional writes whose condition failed
 * @param failures failed writes and reads
 * @param readings answered reads
 * @param batches transactions that carried writes
 * @param requests all requests except keep-alives
 * @param snapshots snapshots read
 * @param connections sessions established
 * @param leasesLost leases that expired while the process was running
 * @param waiting unanswered writes
 * @param watchLag milliseconds since the watch last responded; -1 if there is no watch
 * @param revision the revision of the latest reported change
 * @param lease the lease's id in etcd; 0 if there is none
 * @param endpoint the etcd member that was last tried or used
 */
public record RegistryStatistics(
        long writes,
        long conflicts,
        long failures,
        long readings,
        long batches,
        long requests,
        long snapshots,
        long connections,
        long leasesLost,
        int waiting,
        long watchLag,
        long revision,
        long lease,
        String endpoint) {}
