package io.rotamq.storage;

import io.rotamq.core.port.StoreException;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/** Creates and restores backups. A backup is itself a store and can be opened directly. */
public final class Backup {
    /** The directory in a cluster node's backup that holds its replicas of other stores. */
    public static final String SLOTS = "slots";

    private Backup() {}

    static void create(Database database, CloseGuard guard, Path target, Runnable addParts) {
        try {
            requireEmpty(target);
            Files.createDirectories(target);
            Path files = StoreDirectory.database(target);
            guard.run(() -> {
                database.checkpoint(files);
                return files;
            });
            syncAll(files);
            addParts.run();
            StoreDirectory.writeFormat(target);
        } catch (IOException | RocksDBException e) {
            throw new StoreException("cannot back up to " + target + ": " + e.getMessage(), e);
        }
    }

    /**
     * Copies a backup into a new store directory.
     *
     * @param target must not exist or must be an empty directory; nothing is overwritten
     * @throws StoreException if the target is not empty, or the backup is invalid or unreadable
     */
    public static void restore(Path backup, Path target) {
        try {
            StoreDirectory.version(backup);
            requireEmpty(target);
            Path files = StoreDirectory.database(target);
            Files.createDirectories(files);
            for (Path file : list(StoreDirectory.database(backup))) {
                Files.copy(file, files.resolve(file.getFileName()));
            }
            syncAll(files);
            for (Path part : DurableFiles.list(backup.resolve(SLOTS))) {
                Path copy =
                        Files.createDirectories(target.resolve(SLOTS)).resolve(part.getFileName());
                if (Files.isDirectory(part)) {
                    restore(part, copy);
                } else {
                    DurableFiles.write(copy, Files.readString(part));
                }
            }
            Files.copy(
                    backup.resolve(StoreDirectory.FORMAT), target.resolve(StoreDirectory.FORMAT));
            StoreDirectory.sync(target);
        } catch (IOException e) {
            throw new StoreException(
                    "cannot restore %s to %s: %s".formatted(backup, target, e.getMessage()), e);
        }
    }

    /** As {@link #restore}, from a broker's own store, which is refused while that broker runs. */
    public static void restoreStopped(Path store, Path target) throws IOException {
        try (FileChannel _ = StoreDirectory.lockForReading(store)) {
            restore(store, target);
        }
    }

    /**
     * Moves a store that was never opened, without the stores in its {@link #SLOTS}. It is valid in
     * its new place only when all of it is there. Repeatable after a crash.
     */
    public static void move(Path from, Path to) throws IOException {
        for (Path part :
                List.of(StoreDirectory.database(from), from.resolve(StoreDirectory.FORMAT))) {
            if (Files.exists(part)) {
                DurableFiles.move(part, to.resolve(part.getFileName()));
            }
        }
    }

    public static boolean isStore(Path directory) {
        return Files.exists(directory.resolve(StoreDirectory.FORMAT));
    }

    /** Whether a directory holds a store that no broker has opened since it was restored. */
    public static boolean isFreshlyRestored(Path directory) {
        return isStore(directory) && !Files.exists(directory.resolve(StoreDirectory.LOCK));
    }

    private static void requireEmpty(Path target) throws IOException {
        if (Files.exists(target)
                && !(Files.isDirectory(target) && StoreDirectory.isEmpty(target))) {
            throw new StoreException(target + " is not empty: nothing is overwritten");
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !file.endsWith("LOCK")).toList();
        }
    }

    private static void syncAll(Path directory) throws IOException {
        for (Path file : list(directory)) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
        StoreDirectory.sync(directory);
    }
}
