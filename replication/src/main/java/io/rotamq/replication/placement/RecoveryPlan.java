package io.rotamq.replication.placement;

import io.rotamq.core.cluster.registry.RecordFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How a cluster starts again from surviving disks: each group from the copy with the latest Raft
 * entry. One disk may be ahead in one group and behind in another, or not know a group at all.
 */
public final class RecoveryPlan {
    private final Map<String, Inventory> disks;
    private final Map<GroupName, Inventory.Group> latest = new HashMap<>();

    private RecoveryPlan(Map<String, Inventory> disks) {
        this.disks = disks;
        for (Inventory disk : disks.values()) {
            disk.groups()
                    .forEach((name, group) ->
                            latest.merge(
                                    name,
                                    group,
                                    (one, other) -> other.version() > one.version() ? other : one));
        }
    }

    /**
     * Empty unless all that the candidates bring are disks of one cluster. Backups have no
     * positions to compare.
     */
    public static Optional<RecoveryPlan> of(Map<String, FoundingNode> candidates) {
        Map<String, Inventory> disks = new TreeMap<>();
        for (Map.Entry<String, FoundingNode> each : candidates.entrySet()) {
            Inventory inventory = each.getValue().inventory();
            if (inventory != null) {
                disks.put(each.getKey(), inventory);
            } else if (each.getValue().backupTime() > 0) {
                return Optional.empty();
            }
        }
        return disks.values().stream().map(Inventory::cluster).distinct().count() == 1
                ? Optional.of(new RecoveryPlan(disks))
                : Optional.empty();
    }

    /** For the log: the node that restores each group. */
    public String describe() {
        Map<GroupName, String> restored = sources();
        latest.forEach((name, group) -> {
            if (group.state() == Inventory.State.DROPPED) {
                restored.remove(name);
            }
        });
        return restored.toString();
    }

    /** The one node that keeps its copy of each group. */
    Map<GroupName, String> sources() {
        Map<GroupName, String> sources = new TreeMap<>(Comparator.comparing(GroupName::toString));
        latest.forEach(
                (name, group) -> source(name, group).ifPresent(node -> sources.put(name, node)));
        return sources;
    }

    private Optional<String> source(GroupName name, Inventory.Group current) {
        String owner = name instanceof GroupName.NodeStore(String node) ? node : "";
        if (current.state() == Inventory.State.DROPPED) {
            return Optional.of(owner); // the replicas on other nodes are outdated
        }
        Map<String, Inventory.Copy> copies = new TreeMap<>();
        disks.forEach((node, disk) -> {
            Inventory.Group group = disk.groups().get(name);
            // A group that was created anew has another log.
            if (group != null && group.id().equals(current.id()) && group.copy() != null) {
                copies.put(node, group.copy());
            }
        });
        return copies.entrySet().stream()
                .sorted(Comparator.comparing(copy -> !copy.getKey().equals(owner)))
                .reduce((best, next) -> next.getValue().isNewerThan(best.getValue()) ? next : best)
                .map(Map.Entry::getKey);
    }

    /** The first records of the new cluster. Groups with content wait for their source. */
    public RecordSet records(ClusterIdentity identity, boolean withNodeStores) {
        Map<GroupName, String> sources = sources();
        List<GroupRecord> awaited = new ArrayList<>();
        latest.forEach((name, group) -> {
            if (group.state() == Inventory.State.USED
                    || (group.state() == Inventory.State.EMPTY && sources.containsKey(name))) {
                if (name instanceof GroupName.Slot) {
                    String source = sources.getOrDefault(name, identity.founder());
                    awaited.add(GroupRecord.inBackup(name, source));
                } else if (withNodeStores && name instanceof GroupName.NodeStore(String owner)) {
                    awaited.add(GroupRecord.inBackup(name, owner));
                }
            }
        });
        Inventory largest =
                disks.values().stream()
                        .max(Comparator.comparingInt(Inventory::slots))
                        .orElseThrow();
        Map<String, String> values =
                new TreeMap<>(
                        RecordSet.initial(identity, largest.slotCount(), largest.slots(), awaited)
                                .values());
        RecordFields fields = new RecordFields();
        sources.forEach((name, node) -> fields.with(name.toString(), node));
        values.put(RecordSet.SOURCES, fields.with(RecordSet.VERSION, 1).toString());
        return new RecordSet(values);
    }

    /** The {@link #sources} among a cluster's records; none if it did not start from a plan. */
    static Map<GroupName, String> sourcesIn(RecordSet records) {
        Map<GroupName, String> sources = new HashMap<>();
        RecordFields.parse(records.values().getOrDefault(RecordSet.SOURCES, ""))
                .all()
                .forEach((key, node) -> {
                    GroupName name = GroupName.parse(key);
                    if (name != null) {
                        sources.put(name, node);
                    }
                });
        return sources;
    }
}
