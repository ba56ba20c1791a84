package io.rotamq.replication;

import io.rotamq.core.port.StoreException;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.Inventory;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.placement.RecordSet;
import io.rotamq.replication.raft.StoppedReplica;
import io.rotamq.storage.Backup;
import io.rotamq.storage.ReplicaDatabase;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Treats a stopped node's store and replicas as a backup, and restores that. */
public final class DirectoryRestore {
    /** Beside the copies: their {@link Inventory}. */
    static final String INVENTORY = "inventory";

    private final Path root;
    private final List<String> skipped = new ArrayList<>();
    private final Map<GroupName, Inventory.Copy> copies = new HashMap<>();

    private DirectoryRestore(Path root) {
        this.root = root;
    }

    /** Returns a sentence for each replica that was left out, which another backup may supply. */
    public static List<String> run(Path store, Path target) {
        Path root = DataDirectory.rootOf(store);
        try (FileChannel _ = DataDirectory.lock(root)) {
            if (!DurableFiles.list(target).isEmpty()) {
                throw new StoreException(target + " is not empty: nothing is overwritten");
            }
            return new DirectoryRestore(root).restore(store, target);
        } catch (IOException | UncheckedIOException e) {
            throw new StoreException("cannot restore from " + root + ": " + e.getMessage(), e);
        }
    }

    private List<String> restore(Path store, Path target) throws IOException {
        String id = Files.readString(root.resolve("id")).strip();
        RecordSet records = RecordSet.read(root.resolve("records"));
        GroupRecord own =
                records.topology().groups().get(new GroupName.NodeStore(PeerRecord.nodeOf(id)));
        if (own != null && isReplicaOf(own, store)) {
            copy(own, store, target);
        } else {
            Backup.restore(store, target);
        }
        Path others = target.resolve(Backup.SLOTS);
        ReplicaBackup.write(
                others,
                root.resolve("records"),
                id,
                lastWrite(),
                (group, copy) -> copy(group, DataDirectory.replicaStore(root, group.id()), copy));
        DurableFiles.write(others.resolve(INVENTORY), Inventory.of(records, copies).text());
        return skipped;
    }

    /** Also if it is missing, as while it is rebuilt: the other replicas are still worth having. */
    private static boolean isReplicaOf(GroupRecord group, Path store) throws IOException {
        return DurableFiles.list(store).isEmpty()
                || group.id().toString().equals(ReplicaDatabase.groupOf(store));
    }

    private void copy(GroupRecord group, Path replica, Path target) {
        try {
            try {
                Path raft = root.resolve("groups").resolve(group.id().toString());
                StoppedReplica.Position last = StoppedReplica.copy(replica, raft, target);
                copies.put(group.name(), new Inventory.Copy(last.term(), last.index()));
            } catch (StoreException e) {
                DurableFiles.delete(target);
                skipped.add(
                        "the replica of %s is not restored: %s"
                                .formatted(group.name(), e.getMessage()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ranks this disk among backups, which have no inventory. */
    private long lastWrite() throws IOException {
        return DurableFiles.walk(root.resolve("groups")).stream()
                .mapToLong(file -> file.toFile().lastModified())
                .reduce(1, Math::max);
    }
}
