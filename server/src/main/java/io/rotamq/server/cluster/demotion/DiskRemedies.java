package io.rotamq.server.cluster.demotion;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.server.cluster.replication.ClusterReplication;
import io.rotamq.server.node.disk.DiskMonitor;
import org.jspecify.annotations.Nullable;

/** A slow disk demotes its node, and a frozen one fences it. */
public record DiskRemedies(
        Demotion demotion, @Nullable ClusterReplication replication, @Nullable Cluster cluster)
        implements DiskMonitor.Remedies {
    @Override
    public void setOwnDisk(boolean slow, boolean outlier) {
        demotion.set(Demotion.Reason.SLOW_DISK, outlier);
        if (replication != null) {
            replication.running().ifPresent(running -> running.setDiskSlow(slow));
        }
    }

    @Override
    public void leaveCluster(String reason) {
        if (replication != null) {
            replication.running().ifPresent(running -> running.stopIfDispensable(reason));
        }
    }

    @Override
    public void setPeerDisk(String peer, boolean slow) {
        if (cluster != null) {
            cluster.membership().peer(peer).setSlowDisk(slow);
        }
    }
}
