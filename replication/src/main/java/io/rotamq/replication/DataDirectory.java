package io.rotamq.replication;

import io.rotamq.core.port.StoreException;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.Inventory;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.placement.Topology;
import io.rotamq.storage.Backup;
import io.rotamq.storage.ReplicaDatabase;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The files of replication, locked by one process.
 *
 * <pre>
 *     store/                       the node's own store, replicated or not
 *     store.seed/                  an unreplicated store while it is copied into its group
 *     replication/id               the Raft peer id
 *     replication/seeded           names the group that has got all of store.seed
 *     replication/records          the copy of the records in etcd
 *     replication/groups/UUID/     Raft log, snapshot and store of each replica
 *     replication/seeds/           replicas from a backup; see {@link ReplicaBackup}
 *     replication/superseded/      replicas of groups that were created anew
 *     replication/damaged/GROUP/   the latest replica of a group that had to be rebuilt
 * </pre>
 */
public final class DataDirectory implements AutoCloseable {
    /** In a seed: it may replace what its group holds. */
    static final String REPLACE = "replace";

    private static final String CLEAN_STOP = "clean-stop";
    private static final String SEEDED = "seeded";
    private static final long MIN_BUFFER = 4 << 20;
    private static final int MIN_OPEN_FILES = 32;

    private final ReplicationSettings settings;
    private final Path store;
    private final Path root;
    private final FileChannel lock;
    private final String id;
    private final boolean hadUnreplicatedStore;
    private volatile ReplicaBackup backup;

    DataDirectory(ReplicationSettings settings) throws IOException {
        this.settings = settings;
        store = settings.storage().directory();
        root = rootOf(store);
        lock = lock(root);
        try {
            id = readId();
            if (settings.replicas() > 1) {
                DurableFiles.delete(root.resolve(CLEAN_STOP));
            }
            hadUnreplicatedStore = Files.exists(ownSeed()) || !DurableFiles.list(store).isEmpty();
            collectSeeds();
            backup = readBackup();
        } catch (IOException | StoreException e) {
            lock.close();
            throw e;
        }
    }

    private ReplicaBackup readBackup() throws IOException {
        ReplicaBackup seeds = ReplicaBackup.read(root.resolve("seeds"));
        boolean restored = !seeds.copies().isEmpty() || Files.exists(ownSeed().resolve(REPLACE));
        return restored ? seeds : ReplicaBackup.NONE;
    }

    static Path rootOf(Path store) {
        return store.resolveSibling("replication");
    }

    static Path seedOf(Path store) {
        return store.resolveSibling(store.getFileName() + ".seed");
    }

    /** Whether the node of a store has replicas, or restored copies of some, to look after. */
    public static boolean hasReplicas(Path store) {
        return Files.exists(rootOf(store).resolve("records"))
                || Files.exists(store.resolve(Backup.SLOTS));
    }

    /**
     * Comes before a store is opened without replication. Puts back one whose seeding was
     * interrupted, and refuses a replica that may be behind its group.
     */
    public static void prepareUnreplicated(Path store) throws IOException {
        if (Files.exists(seedOf(store))) {
            try (FileChannel _ = lock(rootOf(store))) {
                DurableFiles.delete(store);
                DurableFiles.move(seedOf(store), store);
            }
        }
        if (ReplicaDatabase.groupOf(store) != null
                && !Files.exists(rootOf(store).resolve(CLEAN_STOP))) {
            throw new IOException(
                    store
                            + " is replicated and was not closed in order, so it may be outdated:"
                            + " start and stop the node once with its previous cluster.replicas");
        }
    }

    /** Whether the own store was up to date when it was last replicated. */
    boolean hadCleanStop() {
        return Files.exists(root.resolve(CLEAN_STOP));
    }

    void markCleanStop() throws IOException {
        DurableFiles.write(root.resolve(CLEAN_STOP), "");
    }

    static Path replicaStore(Path root, UUID group) {
        return root.resolve("groups").resolve(group.toString()).resolve("store");
    }

    static FileChannel lock(Path directory) throws IOException {
        FileChannel file =
                FileChannel.open(
                        Files.createDirectories(directory).resolve("lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        try {
            if (file.tryLock() == null) {
                file.close();
                throw new IOException(directory + " is in use by another process");
            }
            return file;
        } catch (OverlappingFileLockException e) {
            file.close();
            throw new IOException(directory + " is in use by this process", e);
        }
    }

    private String readId() throws IOException {
        Path file = root.resolve("id");
        if (!Files.exists(file)) {
            DurableFiles.write(file, PeerRecord.newId(settings.node()) + "\n");
        }
        String stored = Files.readString(file).strip();
        if (!PeerRecord.nodeOf(stored).equals(settings.node())) {
            throw new IOException(
                    "%s belongs to the node \"%s\", but cluster.node is \"%s\""
                            .formatted(root, PeerRecord.nodeOf(stored), settings.node()));
        }
        return stored;
    }

    private void collectSeeds() throws IOException {
        RestoredDirectory fresh = RestoredDirectory.of(store).orElse(null);
        if (fresh != null) {
            if (settings.replicas() > 1 && fresh.knows(settings.node())) {
                fresh.giveTo(settings.node());
            }
            DurableFiles.delete(root.resolve("seeds"));
            DurableFiles.move(store.resolve(Backup.SLOTS), root.resolve("seeds"));
        }
        if (settings.replicas() == 1
                || DurableFiles.list(store).isEmpty()
                || ReplicaDatabase.groupOf(store) != null) {
            return;
        }
        boolean restored = Backup.isFreshlyRestored(store);
        if (restored) {
            DurableFiles.write(store.resolve(REPLACE), "");
        }
        boolean empty;
        try (RocksDbStore unreplicated = RocksDbStore.open(settings.storage())) {
            empty = Seeding.isEmpty(unreplicated);
        }
        if (empty && !restored) {
            DurableFiles.delete(store);
        } else {
            DurableFiles.delete(root.resolve(SEEDED));
            DurableFiles.move(store, ownSeed());
        }
    }

    String id() {
        return id;
    }

    Path records() {
        return root.resolve("records");
    }

    Path groups() {
        return root.resolve("groups");
    }

    Path superseded(UUID group) {
        return root.resolve("superseded").resolve(group + "-" + System.currentTimeMillis());
    }

    Path damaged() {
        return root.resolve("damaged");
    }

    Path ownSeed() {
        return seedOf(store);
    }

    /** Precedes the end of a seeding, so that a seed which a crash leaves is known as copied. */
    void markSeeded(UUID group) throws IOException {
        DurableFiles.write(root.resolve(SEEDED), group.toString());
    }

    boolean isSeeded(UUID group) throws IOException {
        Path mark = root.resolve(SEEDED);
        return Files.exists(mark) && Files.readString(mark).equals(group.toString());
    }

    void deleteOwnSeed() throws IOException {
        DurableFiles.delete(ownSeed());
        DurableFiles.delete(root.resolve(SEEDED));
    }

    /** The replicas that were yet to be restored when this process started. */
    ReplicaBackup backup() {
        return backup;
    }

    /** Null unless the {@link #backup} was made from this node's own disk. */
    @Nullable Inventory inventory() throws IOException {
        Path file = root.resolve("seeds").resolve(DirectoryRestore.INVENTORY);
        return backup.node().equals(settings.node()) && Files.exists(file)
                ? Inventory.parse(Files.readString(file))
                : null;
    }

    /** Takes a group out of the {@link #backup}; false if that has no copy of it. */
    boolean discardCopy(GroupName group) throws IOException {
        Path copy = group.equals(settings.ownStore()) ? ownSeed() : backup.copies().get(group);
        if (copy == null || !Files.exists(copy)) {
            return false;
        }
        DurableFiles.delete(copy);
        backup = readBackup();
        return true;
    }

    /** Tells a node that has run before from one with a new disk, until it has joined a cluster. */
    boolean hadUnreplicatedStore() {
        return hadUnreplicatedStore;
    }

    long freeBytes() {
        return root.toFile().getUsableSpace();
    }

    StorageSettings storageOf(UUID group, Topology topology) {
        GroupRecord own = topology.groups().get(settings.ownStore());
        return settings.replicas() > 1 && own != null && own.id().equals(group)
                ? settings.storage()
                : secondaryStorage(replicaStore(root, group));
    }

    /** A node has many such stores, so each gets a fraction of the configured resources. */
    StorageSettings secondaryStorage(Path directory) {
        StorageSettings own = settings.storage();
        return new StorageSettings(
                directory,
                own.sync(),
                own.reserve(),
                own.queueLimit(),
                Math.max(MIN_BUFFER, own.writeBuffers() / 2),
                Math.max(MIN_BUFFER, own.blockCache() / 4),
                Math.max(MIN_OPEN_FILES, own.openFiles() / 8));
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
