package io.rotamq.server.backup;

import io.rotamq.core.port.StoreException;
import io.rotamq.replication.ReplicaBackup;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.RecordSet;
import io.rotamq.replication.placement.Topology;
import io.rotamq.storage.Backup;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The directory of a cluster's backup while it is written. Used by one thread. */
final class BackupDirectory {
    private final Path root;
    private final Path parts;
    private Topology topology = RecordSet.EMPTY.topology();

    /** Supplies the bytes of a file from an offset on, as many as it likes. */
    interface Source {
        byte[] read(String file, long offset);
    }

    /** Creates it, or refuses one that has content. */
    BackupDirectory(Path root) throws IOException {
        if (Files.exists(root) && !(Files.isDirectory(root) && DurableFiles.list(root).isEmpty())) {
            throw new StoreException(root + " is not empty: nothing is overwritten");
        }
        this.root = root;
        Files.createDirectories(
                root,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        this.parts = Files.createDirectory(root.resolve(Backup.SLOTS));
    }

    /** Comes before the stores. Returns the groups that a restore will look for. */
    List<GroupRecord> addRecords(@Nullable Path file) throws IOException {
        if (file != null) {
            topology = ReplicaBackup.copyRecords(file, parts);
        }
        return topology.groups().values().stream()
                .filter(group -> group.isEstablished() && !group.isDropped())
                .toList();
    }

    /** Whether the records have a place for that store. */
    boolean takes(String store) {
        return !(GroupName.parse(store) instanceof GroupName.Slot(int number))
                || number < topology.slots();
    }

    /** Takes over a copy that this node has made. */
    void move(String store, Path copy) throws IOException {
        try {
            DurableFiles.move(copy, pathOf(store));
        } catch (AtomicMoveNotSupportedException otherFileSystem) {
            Backup.restore(copy, pathOf(store));
        }
    }

    /** Copies the files of another node's copy, which have these sizes. */
    void fetch(String store, Map<String, Long> files, Source source) throws IOException {
        Path copy = pathOf(store);
        for (Map.Entry<String, Long> file : files.entrySet()) {
            Path path = copy.resolve(file.getKey()).normalize();
            if (!path.startsWith(copy.normalize())) {
                throw new StoreException(file.getKey() + " is no file of a store");
            }
            Files.createDirectories(Objects.requireNonNull(path.getParent()));
            fetch(file.getKey(), file.getValue(), source, path);
        }
        DurableFiles.syncTree(copy);
    }

    private static void fetch(String file, long size, Source source, Path path) throws IOException {
        try (OutputStream out = Files.newOutputStream(path)) {
            for (long offset = 0; offset < size; ) {
                byte[] chunk = source.read(file, offset);
                if (chunk.length == 0) {
                    throw new StoreException(file + " ends after " + offset + " bytes");
                }
                out.write(chunk);
                offset += chunk.length;
            }
        }
    }

    private Path pathOf(String store) {
        return parts.resolve(
                ReplicaBackup.directoryName(
                        Objects.requireNonNull(GroupName.parse(store)), topology));
    }

    /** Makes it valid, by moving the store of the node that takes the backup to the top. */
    void finish(String node, long time, List<String> warnings) throws IOException {
        ReplicaBackup.writeOrigin(parts, node, time, warnings);
        Path own = pathOf(new GroupName.NodeStore(node).toString());
        if (!Files.exists(own)) {
            throw new StoreException("no node that took part has the store of " + node);
        }
        Backup.move(own, root);
        DurableFiles.delete(own);
    }

    /** Leaves it empty, for the next attempt. */
    void discard() throws IOException {
        for (Path entry : DurableFiles.list(root)) {
            DurableFiles.delete(entry);
        }
    }
}
