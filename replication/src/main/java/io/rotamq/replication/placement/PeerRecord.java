package io.rotamq.replication.placement;

import io.rotamq.core.cluster.registry.RecordFields;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node that takes part in replication, running or not.
 *
 * @param id the node's name and its disk's UUID: a wiped node is a new Raft peer
 * @param replicas the node's {@code cluster.replicas}
 */
public record PeerRecord(String id, String address, int replicas, Set<Flag> flags) {
    /** Stored by name. */
    public enum Flag {
        LEADS_SLOTS,
        LEADS_NODE_STORES,
        /** Started from a backup, so no group may be created empty. */
        RESTORING,
        /** Has yet to open its own store, so it could not adopt another node's. */
        STARTING,
        DISK_NEARLY_FULL,
        /** Down for longer than the rebuild delay; set by another node. */
        EXPIRED
    }

    public static String newId(String node) {
        return node + "_" + UUID.randomUUID();
    }

    /** Stands for a node's backup where a peer is expected. */
    static String backupId(String node) {
        return node + "_backup";
    }

    static boolean isBackup(String id) {
        return id.equals(backupId(nodeOf(id)));
    }

    public static String nodeOf(String id) {
        return id.substring(0, Math.max(0, id.lastIndexOf('_')));
    }

    public String node() {
        return nodeOf(id);
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    public boolean canLead(GroupName group) {
        return switch (group) {
            case GroupName.Slot _ -> has(Flag.LEADS_SLOTS);
            case GroupName.NodeStore(String owner) ->
                    has(Flag.LEADS_NODE_STORES) && (owner.equals(node()) || !has(Flag.STARTING));
        };
    }

    RecordFields fields() {
        return new RecordFields()
                .with("id", id)
                .with("address", address)
                .with("replicas", replicas)
                .with(
                        "flags",
                        flags.stream().map(Flag::name).sorted().collect(Collectors.joining(" ")));
    }

    static PeerRecord of(RecordFields fields) {
        List<String> names = List.of(fields.text("flags", "").split(" ", -1));
        return new PeerRecord(
                fields.text("id", ""),
                fields.text("address", ""),
                (int) fields.number("replicas", 1),
                Stream.of(Flag.values())
                        .filter(flag -> names.contains(flag.name()))
                        .collect(Collectors.toSet()));
    }
}
