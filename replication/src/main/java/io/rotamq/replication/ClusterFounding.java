package io.rotamq.replication;

import io.rotamq.replication.placement.ClusterIdentity;
import io.rotamq.replication.placement.ClusterRecords;
import io.rotamq.replication.placement.FoundingNode;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.Inventory;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.placement.RecordSet;
import io.rotamq.replication.placement.RecoveryPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    private final DataDirectory files;
    private final FoundingNode self;
    private final Set<String> founders;
    private final Interval wait;
    private @Nullable RecordSet proposal;

    ClusterFounding(LocalPeer local, Set<String> founders) throws IOException {
        this.founders = founders;
        settings = local.settings();
        records = local.records();
        files = local.files();
        backup = files.backup();
        self =
                new FoundingNode(
                        backup.time(),
                        files.inventory(),
                        !backup.exists() && Files.exists(files.ownSeed()));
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
        Map<String, FoundingNode> candidates = records.candidates(settings.node(), self);
        List<String> absent =
                founders.stream().filter(node -> !candidates.containsKey(node)).sorted().toList();
        if (!absent.isEmpty()) {
            return "waiting for the peers %s, which may have the cluster's data".formatted(absent);
        }
        if (settings.superseded()) {
            // The older nodes are restarting, and would have to evict a new cluster again.
            return "waiting for the nodes with the older data to write their records to etcd";
        }
        if (founders.isEmpty() && candidates.size() < settings.replicas() && !wait.hasElapsed()) {
            return "neither etcd nor the nodes %s have a cluster: waiting for a node with data, or for %d nodes; to create one with fewer, start with --set cluster.bootstrap-wait=0s"
                    .formatted(candidates.keySet(), settings.replicas());
        }
        List<String> former = absentFormerNodes(candidates.keySet());
        if (!former.isEmpty() && !wait.hasElapsed()) {
            return "waiting briefly for the nodes %s, which may have newer data".formatted(former);
        }
        if (candidates.containsKey(settings.node())
                && candidates.values().stream()
                        .allMatch(other -> other.backupTime() <= backup.time())) {
            proposal = propose(candidates);
        }
        return "";
    }

    /** Those of a surviving disk's cluster, which need not be founders. */
    private List<String> absentFormerNodes(Set<String> candidates) {
        return backup.records().topology().eligible().stream()
                .map(PeerRecord::node)
                .filter(node -> self.inventory() != null && !candidates.contains(node))
                .toList();
    }

    private RecordSet propose(Map<String, FoundingNode> candidates) {
        ClusterIdentity identity = ClusterIdentity.create(settings.node(), backup.cluster());
        Optional<RecoveryPlan> plan = RecoveryPlan.of(candidates);
        if (plan.isPresent()) {
            LOG.info(
                    "Creating a new cluster with the nodes {} from the newest replicas: {}",
                    candidates.keySet(),
                    plan.get().describe());
            return plan.get().records(identity, settings.replicas() > 1);
        }
        LOG.info(
                "Creating a new cluster with the nodes {}{}",
                candidates.keySet(),
                backup.exists() ? " from this node's backup" : "");
        List<String> importing =
                candidates.entrySet().stream()
                        .filter(each -> each.getValue().imports())
                        .map(Map.Entry::getKey)
                        .toList();
        return RecordSet.initial(identity, backup.slotCount(), backup.slots(), groupsToRestore())
                .withImports(importing);
    }

    /** Whether a {@link RecoveryPlan} says which of this node's copies are restored. */
    boolean followsPlan() {
        Inventory inventory = self.inventory();
        return inventory != null
                && inventory.cluster().equals(records.identity().restoredFrom())
                && !records.sources().isEmpty();
    }

    /**
     * Deletes the copies of groups that another node restores, and says whether there were any. The
     * disk that they were made from still has them. That happens only before the node first
     * registers: what an operator restores later is meant to be used.
     */
    boolean discardOlderCopies() throws IOException {
        if (records.topology().peers().containsKey(settings.node()) || !followsPlan()) {
            return false;
        }
        boolean discarded = false;
        for (Map.Entry<GroupName, String> source : records.sources().entrySet()) {
            if (!source.getValue().equals(settings.node())) {
                discarded |= files.discardCopy(source.getKey());
            }
        }
        return discarded;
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
        if (settings.replicas() > 1) {
            for (String owner : backup.unreplicatedNodes()) {
                groups.add(GroupRecord.inBackup(new GroupName.NodeStore(owner), owner));
            }
        }
        return groups;
    }
}
