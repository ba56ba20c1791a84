package io.rotamq.replication;

import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.storage.Backup;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A store directory into which a backup was copied, and that no node has started from yet. The
 * store at its top belongs to the {@linkplain #owner owner}; the others are in {@link
 * Backup#SLOTS}.
 */
public final class RestoredDirectory {
    private final Path store;
    private final Path parts;
    private final ReplicaBackup backup;

    private RestoredDirectory(Path store) throws IOException {
        this.store = store;
        this.parts = store.resolve(Backup.SLOTS);
        this.backup = ReplicaBackup.read(parts);
    }

    /** Empty if it has only one store, as that of a standalone broker. */
    public static Optional<RestoredDirectory> of(Path store) throws IOException {
        return Files.exists(store.resolve(Backup.SLOTS))
                ? Optional.of(new RestoredDirectory(store))
                : Optional.empty();
    }

    /** Empty if an early release made the backup. */
    public String owner() {
        return backup.node();
    }

    public Instant time() {
        return Instant.ofEpochMilli(backup.time());
    }

    /** What the backup said when it was taken. */
    public List<String> warnings() throws IOException {
        return ReplicaBackup.warnings(parts);
    }

    public boolean wasReplicated() {
        GroupRecord own = groups().get(new GroupName.NodeStore(owner()));
        return own != null && !own.isDropped();
    }

    public List<Integer> slots() {
        return backup.copies().keySet().stream()
                .filter(GroupName.Slot.class::isInstance)
                .map(name -> ((GroupName.Slot) name).number())
                .sorted()
                .toList();
    }

    /** The nodes besides the owner whose stores it has, except those that had been adopted. */
    public List<String> otherNodes() {
        return backup.copies().keySet().stream()
                .filter(name -> name instanceof GroupName.NodeStore && backup.hadContent(name))
                .map(name -> ((GroupName.NodeStore) name).owner())
                .sorted()
                .toList();
    }

    /** The names of the stores that had content, and of which it has no copy. */
    public List<String> missing() {
        return groups().values().stream()
                .filter(GroupRecord::recoverable)
                .map(GroupRecord::name)
                .filter(name -> !backup.copies().containsKey(name))
                .filter(name -> !name.equals(new GroupName.NodeStore(owner())))
                .map(GroupName::toString)
                .toList();
    }

    public boolean hasStoreOf(String node) {
        return node.equals(owner()) || backup.copies().containsKey(new GroupName.NodeStore(node));
    }

    /** Whether the node was a member. Any other takes the place of the owner. */
    public boolean knows(String node) {
        GroupRecord group = groups().get(new GroupName.NodeStore(node));
        return hasStoreOf(node) || (!owner().isEmpty() && group != null && group.recoverable());
    }

    private Map<GroupName, GroupRecord> groups() {
        return backup.records().topology().groups();
    }

    /**
     * Makes a member the owner: the top then has its store, or none. Repeatable after a crash, and
     * the last use of this object.
     */
    public void giveTo(String node) throws IOException {
        if (!node.equals(owner())) {
            Backup.move(store, copyOf(owner()));
            ReplicaBackup.writeOrigin(parts, node, backup.time(), warnings());
        }
        Backup.move(copyOf(node), store);
        DurableFiles.delete(copyOf(node));
    }

    /** For a node without replicas, which can hold no other node's store. */
    public void keepOnlyStoreOf(String node, boolean keepSlots) throws IOException {
        giveTo(node);
        ReplicaBackup left = ReplicaBackup.read(parts);
        for (Map.Entry<GroupName, Path> copy : left.copies().entrySet()) {
            if (copy.getKey() instanceof GroupName.NodeStore) {
                DurableFiles.delete(copy.getValue());
            }
        }
        if (!keepSlots || (slots().isEmpty() && backup.records().values().isEmpty())) {
            DurableFiles.delete(parts);
        }
    }

    private Path copyOf(String node) {
        return parts.resolve(new GroupName.NodeStore(node).toString());
    }

    /**
     * Comes before a start without replication of the node's store, which would go on without the
     * rest of the backup and say nothing.
     */
    public void requireUsableWithoutReplicas(boolean standalone) throws IOException {
        if (standalone && !(slots().isEmpty() && otherNodes().isEmpty())) {
            throw new IOException(
                    "%s was restored from a cluster's backup, whose streams and other nodes' sessions a standalone broker cannot hold: start it as a node of a cluster, or remove %s to go on without them"
                            .formatted(store, parts));
        }
        if (!otherNodes().isEmpty()) {
            throw new IOException(
                    "%s was restored with the stores of %s, which a node with one replica cannot hold: set cluster.replicas to 3, or empty it and run rotamq restore on each node with its --config"
                            .formatted(store, String.join(", ", otherNodes())));
        }
    }
}
