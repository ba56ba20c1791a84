package io.rotamq.replication.placement;

import io.rotamq.core.cluster.registry.RecordFields;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a surviving disk knows of its cluster's groups, and how far its copy of each goes. Nodes
 * compare theirs through etcd before they restore anything.
 *
 * @param cluster the id of the cluster that the disk belonged to
 * @param slotCount see {@link RecordSet#slotCount}
 */
public record Inventory(String cluster, int slotCount, int slots, Map<GroupName, Group> groups) {

    /** What a group's record says of its content. */
    enum State {
        EMPTY,
        USED,
        DROPPED
    }

    /**
     * @param version of the group's record
     * @param copy null if the disk has none
     */
    record Group(String id, long version, State state, @Nullable Copy copy) {}

    /**
     * The last entry of the Raft log that a copy reflects.
     *
     * @param term 0 if it is unknown
     */
    public record Copy(long term, long index) {
        /** Raft's own rule: a longer log of an earlier term ends in entries that were replaced. */
        boolean isNewerThan(Copy other) {
            return term == other.term || term == 0 || other.term == 0
                    ? index > other.index
                    : term > other.term;
        }
    }

    public static Inventory of(RecordSet records, Map<GroupName, Copy> copies) {
        Topology topology = records.topology();
        Map<String, RecordFields> fields = records.under(RecordSet.GROUP);
        Map<GroupName, Group> groups = new HashMap<>();
        for (GroupRecord group : topology.groups().values()) {
            long version =
                    fields.getOrDefault(group.name().toString(), new RecordFields())
                            .number(RecordSet.VERSION, 0);
            groups.put(
                    group.name(),
                    new Group(
                            group.id().toString(),
                            version,
                            stateOf(group),
                            copies.get(group.name())));
        }
        return new Inventory(
                records.identity().id(), records.slotCount(), topology.slots(), groups);
    }

    private static State stateOf(GroupRecord group) {
        if (group.isDropped()) {
            return State.DROPPED;
        }
        boolean formedSlot = group.name() instanceof GroupName.Slot && group.isEstablished();
        return formedSlot || group.recoverable() ? State.USED : State.EMPTY;
    }

    /** Null if the text is none, as from an earlier release. */
    public static @Nullable Inventory parse(String text) {
        RecordFields fields = RecordFields.parse(text.strip());
        Map<GroupName, Group> groups = new HashMap<>();
        for (Map.Entry<String, String> field : fields.all().entrySet()) {
            GroupName name = GroupName.parse(field.getKey());
            if (name != null) {
                if (!field.getValue()
                        .matches("\\S+ \\d{1,18} (EMPTY|USED|DROPPED)( -?\\d{1,18}){0,2}")) {
                    return null;
                }
                groups.put(name, parseGroup(field.getValue().split(" ", -1)));
            }
        }
        String cluster = fields.text("cluster");
        return cluster == null
                ? null
                : new Inventory(
                        cluster,
                        (int) fields.number("count", 0),
                        (int) fields.number("total", 0),
                        groups);
    }

    private static Group parseGroup(String[] words) {
        return new Group(
                words[0],
                Long.parseLong(words[1]),
                State.valueOf(words[2]),
                words.length < 5
                        ? null
                        : new Copy(Long.parseLong(words[3]), Long.parseLong(words[4])));
    }

    /** For {@link #parse}. */
    public String text() {
        RecordFields fields = RecordSet.slotFields(slotCount, slots).with("cluster", cluster);
        groups.forEach((name, group) -> {
            Copy copy = group.copy();
            fields.with(
                    name.toString(),
                    "%s %s %s".formatted(group.id(), group.version(), group.state())
                            + (copy == null ? "" : " " + copy.term() + " " + copy.index()));
        });
        return fields.toString();
    }
}
