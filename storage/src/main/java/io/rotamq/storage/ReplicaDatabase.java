package io.rotamq.storage;

import io.rotamq.core.port.StoreException;
import io.rotamq.storage.integrity.CommitWatermark;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * One replica of a replicated store. It applies RocksDB write batches, each atomically with the
 * caller's state, and does not sync them: after a power cut the replicated log supplies the rest.
 * The directory is an ordinary store plus a file that names the group. Thread-safe.
 *
 * <p>RocksDB's write-ahead log stays on, so that a killed node's store is whole without Ratis, and
 * its applied index tells a damaged Raft log from a torn one.
 */
public final class ReplicaDatabase implements AutoCloseable {
    private static final String GROUP = "replica";
    private static final String INSTALLING = "db.new";
    private static final String REPLACED = "db.old";
    private static final byte[] STATE = {'s'};

    private final StorageSettings settings;
    private final Database database;
    private final CloseGuard guard = new CloseGuard();

    private ReplicaDatabase(StorageSettings settings, Database database) {
        this.settings = settings;
        this.database = database;
    }

    /** Opens or creates the replica of a group. */
    public static ReplicaDatabase open(StorageSettings settings, String group) throws IOException {
        Path directory = settings.directory();
        if (Files.exists(directory.resolve(REPLACED))) {
            finishInstall(directory);
        }
        // With Sync.OS the watermark would report unsynced writes as lost.
        Database database = Database.open(settings.withSync(Sync.COMMIT));
        try {
            if (groupOf(directory) == null) {
                DurableFiles.write(directory.resolve(GROUP), group);
            }
        } catch (IOException e) {
            database.close();
            throw e;
        }
        return new ReplicaDatabase(settings, database);
    }

    /** The group whose replica a directory holds; null for an unreplicated store, or none. */
    public static @Nullable String groupOf(Path directory) throws IOException {
        Path file = directory.resolve(GROUP);
        return Files.exists(file) ? Files.readString(file).strip() : null;
    }

    /** A store that is written directly no longer matches its group's log. */
    static void detach(Path directory) throws IOException {
        if (Files.deleteIfExists(directory.resolve(GROUP))) {
            DurableFiles.sync(directory);
        }
    }

    /** Replaces the content of a closed replica with the files of a {@link #checkpoint}. */
    public static void install(List<Path> checkpoint, Path directory) throws IOException {
        Path installing = directory.resolve(INSTALLING);
        DurableFiles.delete(installing);
        Files.createDirectories(installing);
        for (Path file : checkpoint) {
            linkOrCopy(file, installing.resolve(file.getFileName()));
        }
        DurableFiles.syncTree(installing);
        Files.deleteIfExists(directory.resolve(CommitWatermark.FILE));
        DurableFiles.move(StoreDirectory.database(directory), directory.resolve(REPLACED));
        finishInstall(directory);
    }

    private static void finishInstall(Path directory) throws IOException {
        if (!Files.exists(StoreDirectory.database(directory))) {
            DurableFiles.move(directory.resolve(INSTALLING), StoreDirectory.database(directory));
        }
        DurableFiles.delete(directory.resolve(REPLACED));
    }

    /** Only table files are immutable. */
    private static void linkOrCopy(Path file, Path target) throws IOException {
        if (!file.toString().endsWith(".sst")) {
            Files.copy(file, target);
            return;
        }
        try {
            Files.createLink(target, file);
        } catch (IOException otherFileSystem) {
            Files.copy(file, target);
        }
    }

    /** The state of the latest write; null in a new replica. */
    public byte @Nullable [] state() {
        return guarded(() -> Optional.ofNullable(database.rocks().get(STATE))).orElse(null);
    }

    /** Changes only the state. */
    public void saveState(byte[] state) {
        guarded(() -> write(new WriteBatch(), state));
    }

    /** Keeps a leading chunk of a large write batch, numbered from 0, invisible to readers. */
    public void stage(int number, byte[] chunk, byte[] state) {
        guarded(() -> {
            database.rocks().put(chunkKey(number), chunk);
            return write(new WriteBatch(), state);
        });
    }

    /** Applies the write batch that consists of the staged chunks and a last one. */
    public void apply(int staged, byte[] last, byte[] state) {
        guarded(() -> {
            WriteBatch batch = new WriteBatch(staged == 0 ? last : assemble(staged, last));
            for (int i = 0; i < staged; i++) {
                batch.delete(chunkKey(i));
            }
            return write(batch, state);
        });
    }

    private byte[] assemble(int staged, byte[] last) throws RocksDBException {
        List<byte[]> chunks = new ArrayList<>();
        for (int i = 0; i < staged; i++) {
            chunks.add(database.rocks().get(chunkKey(i)));
        }
        chunks.add(last);
        ByteBuffer whole =
                ByteBuffer.allocate(chunks.stream().mapToInt(chunk -> chunk.length).sum());
        chunks.forEach(whole::put);
        return whole.array();
    }

    private static byte[] chunkKey(int number) {
        return ByteBuffer.allocate(1 + Integer.BYTES).put((byte) 'c').putInt(number).array();
    }

    private boolean write(WriteBatch batch, byte[] state) throws RocksDBException {
        try (batch) {
            batch.put(STATE, state);
            database.write(batch, false);
            return true;
        }
    }

    /** Creates a RocksDB checkpoint in a new directory. */
    public void checkpoint(Path target) {
        guarded(() -> {
            database.checkpoint(target);
            return target;
        });
    }

    /** As {@link RocksDbStore#flush}. */
    public void flush() {
        guarded(() -> {
            database.flush();
            return true;
        });
    }

    /** As {@link RocksDbStore#backup}. */
    public void backup(Path target) {
        Backup.create(database, guard, target, () -> {});
    }

    /**
     * Finds a failure that no write has met yet.
     *
     * @throws StoreException if an error in the background has stopped the database
     */
    public void checkWritable() {
        guarded(() -> {
            database.checkWritable();
            return true;
        });
    }

    /** Reports a nearly full disk, so that deleted entries are compacted sooner. */
    public void reclaimSpace() {
        database.diskNearlyFull();
    }

    /** The size of the SST files that only a {@link #checkpoint} still keeps on disk. */
    public long obsoleteBytes(List<Path> checkpoint) {
        return checkpoint.stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .filter(file -> !Files.exists(database.directory().resolve(file.getFileName())))
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    /** The store of this replica's writer, to be closed before the replica. */
    public RocksDbStore openStore(Replicator replicator) {
        return guarded(() -> RocksDbStore.replicated(settings, database, replicator));
    }

    private <T> T guarded(CloseGuard.Operation<T> operation) {
        try {
            return guard.run(operation);
        } catch (RocksDBException e) {
            throw new StoreException(settings.directory() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        guard.close(database::close);
    }
}
