package io.rotamq.replication;

import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.mqtt.Internal;
import io.rotamq.storage.Backup;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Treats a stopped node's store and replicas as a backup, and restores that. */
@Internal
public final class DirectoryRestore {

    private DirectoryRestore() {}

    /** Returns a sentence for each replica that was left out, which another backup may supply. */
    public static List<String> run(Path store, Path target) {
        Path root = DataDirectory.rootOf(store);
        List<String> skipped = new ArrayList<>();
        try (FileChannel _ = DataDirectory.lock(root)) {
            String id = Files.readString(root.resolve("id")).strip();
            Backup.restore(store, target);
            ReplicaBackup.write(
                    target.resolve(Backup.SLOTS),
                    root.resolve("records"),
                    id,
                    lastWrite(root),
                    (group, copy) -> {
                        try {
                            copyReadable(DataDirectory.replicaStore(root, group.id()), copy);
                        } catch (StoreException e) {
                            skipped.add(
                                    "the replica of %s is not restored: %s"
                                            .formatted(group.name(), e.getMessage()));
                        }
                    });
        } catch (IOException | UncheckedIOException e) {
            throw new StoreException("cannot restore from " + root + ": " + e.getMessage(), e);
        }
        return skipped;
    }

    private static void copyReadable(Path replica, Path copy) {
        try {
            Backup.restore(replica, copy);
            try (RocksDbStore opened = RocksDbStore.open(StorageSettings.of(copy, Sync.COMMIT))) {
                for (Store.Kind kind : Store.Kind.values()) {
                    opened.forEach(kind, (_, _) -> {});
                }
            }
        } catch (StoreException e) {
            delete(copy);
            throw e;
        }
    }

    private static void delete(Path copy) {
        try {
            DurableFiles.delete(copy);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long lastWrite(Path root) throws IOException {
        return DurableFiles.walk(root.resolve("groups")).stream()
                .mapToLong(file -> file.toFile().lastModified())
                .reduce(1, Math::max);
    }
}
