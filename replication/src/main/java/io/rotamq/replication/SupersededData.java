package io.rotamq.replication;

import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.replication.placement.RecordSet;
import io.rotamq.storage.Backup;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The files of a stopped node whose cluster has given way to an older one. */
public final class SupersededData {

    private SupersededData() {}

    /**
     * Deletes them if they hold no session, message or stream, and says whether it did. A replica
     * of another node's store counts, since it may be the last.
     */
    public static boolean deleteIfEmpty(StorageSettings storage) throws IOException {
        Path store = storage.directory();
        Path root = DataDirectory.rootOf(store);
        if (Files.exists(DataDirectory.seedOf(store))
                || Files.exists(root.resolve("seeds"))
                || !DurableFiles.list(root.resolve("superseded")).isEmpty()
                || (hasVoted(root)
                        && RecordSet.read(root.resolve("records")).topology().slots() > 0)
                || !isEmpty(store, root)) {
            return false;
        }
        for (Path group : DurableFiles.list(root.resolve("groups"))) {
            if (!isEmpty(group.resolve("store"), root)) {
                return false;
            }
        }
        // The records go last: with them, a crash leads here again.
        DurableFiles.delete(root.resolve("groups"));
        DurableFiles.delete(store);
        DurableFiles.delete(root);
        return true;
    }

    /** False for a replaced disk that no group has taken in yet. */
    static boolean hasVoted(Path root) throws IOException {
        if (!Files.exists(root.resolve("id"))) {
            return false;
        }
        String id = Files.readString(root.resolve("id")).strip();
        return RecordSet.read(root.resolve("records")).topology().groups().values().stream()
                .anyMatch(group -> group.voters().contains(id));
    }

    /** Reads a copy, because opening a replica as a store would detach it from its group. */
    private static boolean isEmpty(Path store, Path root) throws IOException {
        if (!Files.exists(store)) {
            return true;
        }
        Path copy = root.resolve("inspected");
        DurableFiles.delete(copy);
        try {
            Backup.restore(store, copy);
            try (RocksDbStore opened = RocksDbStore.open(StorageSettings.of(copy, Sync.COMMIT))) {
                return Stream.of(Store.Kind.values())
                        .allMatch(kind -> kind == Store.Kind.META || Seeding.isEmpty(opened, kind));
            }
        } catch (StoreException unreadable) {
            return false;
        } finally {
            DurableFiles.delete(copy);
        }
    }
}
