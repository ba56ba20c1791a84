package io.rotamq.replication;

import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.placement.RecordSet;
import io.rotamq.replication.placement.Topology;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The part of a backup that holds the cluster's stores, apart from that of the node that took it.
 *
 * <pre>
 *     N-of-M/      a slot
 *     node-NAME/   another node's store
 *     records      the cluster's records
 *     origin       the node's name, the time and any warnings
 * </pre>
 *
 * <p>Backups of earlier releases have only slots.
 *
 * @param slots how many the cluster had
 * @param time in milliseconds since the epoch; 1 if it is unknown
 */
public record ReplicaBackup(
        Map<GroupName, Path> copies, int slots, RecordSet records, String node, long time) {

    static final ReplicaBackup NONE = new ReplicaBackup(Map.of(), 0, RecordSet.EMPTY, "", 0);

    private static final String RECORDS = "records";
    private static final String ORIGIN = "origin";

    /** Has {@code copy} write each group in which the peer votes to the given directory. */
    static void write(
            Path target,
            Path recordsFile,
            String peer,
            long time,
            BiConsumer<GroupRecord, Path> copy)
            throws IOException {
        Topology topology = copyRecords(recordsFile, target);
        String node = PeerRecord.nodeOf(peer);
        for (GroupRecord group : topology.groups().values()) {
            if (group.isEstablished()
                    && group.voters().contains(peer)
                    && !group.name().equals(new GroupName.NodeStore(node))) {
                copy.accept(group, target.resolve(directoryName(group.name(), topology)));
            }
        }
        writeOrigin(target, node, time, List.of());
    }

    /** Returns the topology of the copy. */
    public static Topology copyRecords(Path file, Path directory) throws IOException {
        Path copy = Files.createDirectories(directory).resolve(RECORDS);
        DurableFiles.write(copy, Files.readString(file));
        return RecordSet.read(copy).topology();
    }

    public static String directoryName(GroupName name, Topology topology) {
        return name instanceof GroupName.Slot(int slot)
                ? slot + "-of-" + topology.slots()
                : name.toString();
    }

    public static void writeOrigin(Path directory, String node, long time, List<String> warnings)
            throws IOException {
        DurableFiles.write(
                directory.resolve(ORIGIN),
                new RecordFields()
                        .with("node", node)
                        .with("time", time)
                        .with("warnings", String.join("\n", warnings))
                        .toString());
    }

    private static RecordFields origin(Path directory) throws IOException {
        Path file = directory.resolve(ORIGIN);
        return RecordFields.parse(Files.exists(file) ? Files.readString(file) : "");
    }

    static List<String> warnings(Path directory) throws IOException {
        return origin(directory).text("warnings", "").lines().toList();
    }

    static ReplicaBackup read(Path directory) throws IOException {
        RecordSet records = RecordSet.read(directory.resolve(RECORDS));
        int slots = records.topology().slots();
        Map<GroupName, Path> copies = new HashMap<>();
        for (Path copy : DurableFiles.list(directory)) {
            String name = copy.getFileName().toString();
            if (name.matches("\\d{1,6}-of-\\d{1,6}")) {
                String[] numbers = name.split("-of-", -1);
                copies.put(new GroupName.Slot(Integer.parseInt(numbers[0])), copy);
                slots = Integer.parseInt(numbers[1]);
            } else if (GroupName.parse(name) instanceof GroupName.NodeStore store
                    && !name.endsWith(".deleted")) {
                copies.put(store, copy);
            }
        }
        RecordFields origin = origin(directory);
        return new ReplicaBackup(
                copies, slots, records, origin.text("node", ""), origin.number("time", 1));
    }

    /** See {@link RecordSet#slotCount}; backups of earlier releases have no records. */
    int slotCount() {
        return records.slotCount() > 0 ? records.slotCount() : slots;
    }

    /** False for a slot that was still being created. */
    boolean hadSlot(int slot) {
        GroupRecord group = records.topology().groups().get(new GroupName.Slot(slot));
        return records.slotCount() == 0
                || (group != null && (group.isEstablished() || group.recoverable()));
    }

    /** False for a node's store that had been adopted. An unreplicated one has no record. */
    boolean hadContent(GroupName store) {
        GroupRecord group = records.topology().groups().get(store);
        return group == null || group.isDropped() || group.recoverable();
    }

    /** The other nodes whose stores it has although no group held them. */
    List<String> unreplicatedNodes() {
        Map<GroupName, GroupRecord> groups = records.topology().groups();
        return copies.keySet().stream()
                .filter(name -> !groups.containsKey(name) || groups.get(name).isDropped())
                .flatMap(name ->
                        name instanceof GroupName.NodeStore(String owner)
                                ? Stream.of(owner)
                                : Stream.empty())
                .toList();
    }

    boolean exists() {
        return time > 0;
    }

    /** The id of the cluster that it was taken in. */
    String cluster() {
        String id = records.identity().id();
        return id.isEmpty() && exists() ? "unknown" : id;
    }
}
