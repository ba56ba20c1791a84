package io.rotamq.server.cluster.demotion;

import io.rotamq.replication.Replication;
import io.rotamq.server.cluster.folder.NodeServices;
import io.rotamq.server.cluster.replication.ClusterReplication;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * While it has a reason, this node hands its slots and etcd's leadership to other nodes, and takes
 * none back. What no other node can lead stays here, and is served. Thread-safe; never blocks.
 */
public final class Demotion {
    private final @Nullable ClusterReplication replication;
    private final NodeServices services;
    private final Set<Reason> reasons = EnumSet.noneOf(Reason.class);

    public enum Reason {
        SLOW_DISK,
        DRAIN,
        STOP
    }

    /** {@code replication} is null on a standalone broker. */
    public Demotion(@Nullable ClusterReplication replication, NodeServices services) {
        this.replication = replication;
        this.services = services;
        apply(); // the services outlast a broker that was fenced
    }

    public synchronized void set(Reason reason, boolean holds) {
        if (holds ? reasons.add(reason) : reasons.remove(reason)) {
            apply();
        }
    }

    private void apply() {
        boolean demoted = !reasons.isEmpty();
        if (replication != null) {
            replication.setDemoted(demoted);
        }
        services.setDemoted(demoted);
    }

    /** The slots, and {@code etcd}, that this node leads although another node could. */
    public List<String> pending() {
        List<String> led = new ArrayList<>();
        if (replication != null) {
            replication.running().map(Replication::movableSlots).ifPresent(led::addAll);
        }
        if (services.leadsEtcd()) {
            led.add("etcd");
        }
        return led;
    }
}
