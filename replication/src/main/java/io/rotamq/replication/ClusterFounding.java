package io.rotamq.replication;

import io.rotamq.replication.placement.ClusterIdentity;
import io.rotamq.replication.placement.ClusterRecords;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.RecordSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a cluster when neither this node nor etcd has one. Such a node cannot tell a first start
 * from a replaced disk beside an etcd that has lost its data, so it waits for all founders or,
 * without any, for as many nodes as there are replicas: one with data would write the old cluster's
 * records back. Runs on the coordinator's thread.
 */
final class ClusterFounding {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterFounding.class);

    /** A restored node waits only for a newer backup. */
    private static final Duration RESTORE_WAIT = Duration.ofSeconds(10);

    private final ReplicationSettings settings;
    private final ClusterRecords records;
    private final ReplicaBackup backup;
    private final Set<String> founders;
    private final Interval wait;
    private @Nullable RecordSet proposal;

    ClusterFounding(LocalPeer local, Set<String> founders) {
        this.founders = founders;
        settings = local.settings();
        records = local.records();
        backup = local.files().backup();
        if (backup.exists()) {
            wait = new Interval(Collections.min(List.of(RESTORE_WAIT, settings.bootstrapWait())));
        } else {
            // A store without records means that replication is being turned on, node by node.
            wait =
                    new Interval(
                            local.files().hadUnreplicatedStore()
                                    ? Duration.ZERO
                                    : settings.bootstrapWait());
        }
    }

    /** Takes the next step; returns what the node is waiting for, or nothing. */
    String run() {
        if (!records.needsFounder()) {
            wait.restart();
            proposal = null;
            return "";
        }
        if (proposal != null && records.found(proposal)) {
            return "";
        }
        proposal = null;
        if (!records.isEtcdEmpty()) {
            wait.restart();
            return "another node has begun to write the cluster's records to etcd: start the nodes"
                    + " that have data";
        }
        Map<String, Long> candidates = records.candidates(settings.node(), backup.time());
        List<String> absent =
                founders.stream().filter(node -> !candidates.containsKey(node)).sorted().toList();
        if (!absent.isEmpty()) {
            return "waiting for the peers %s, which may have the cluster's data".formatted(absent);
        }
        if (founders.isEmpty() && candidates.size() < settings.replicas() && !wait.hasElapsed()) {
            return "neither etcd nor the nodes %s have a cluster: waiting for a node with data, or for %d nodes; to create one with fewer, start with --set cluster.bootstrap-wait=0s"
                    .formatted(candidates.keySet(), settings.replicas());
        }
        if (candidates.containsKey(settings.node())
                && backup.time() == Collections.max(candidates.values())) {
            LOG.info(
                    "Creating a new cluster with the nodes {}{}",
                    candidates.keySet(),
                    backup.exists() ? " from this node's backup" : "");
            proposal =
                    RecordSet.initial(
                            ClusterIdentity.create(settings.node(), backup.cluster()),
                            backup.slotCount(),
                            backup.slots(),
                            groupsToRestore());
        }
        return "";
    }

    /** All that had content, also those of which only another node's backup has a copy. */
    private List<GroupRecord> groupsToRestore() {
        List<GroupRecord> groups = new ArrayList<>();
        for (int slot = 0; slot < backup.slots(); slot++) {
            if (backup.hadSlot(slot)) {
                groups.add(GroupRecord.inBackup(new GroupName.Slot(slot), settings.node()));
            }
        }
        for (GroupRecord group : backup.records().topology().groups().values()) {
            if (group.name() instanceof GroupName.NodeStore(String owner)
                    && group.recoverable()
                    && settings.replicas() > 1) {
                // A backup may be restored under another name.
                String node = owner.equals(backup.node()) ? settings.node() : owner;
                groups.add(GroupRecord.inBackup(new GroupName.NodeStore(node), node));
            }
        }
        return groups;
    }
}
