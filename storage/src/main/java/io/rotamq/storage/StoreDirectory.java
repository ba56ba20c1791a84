package io.rotamq.storage;

import io.rotamq.core.port.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a store, locked by one process at a time:
 *
 * <pre>
 *     format   marks the directory as a store and gives its format version
 *     lock     locked while the store is open; names the process
 *     db/      RocksDB's files
 *     native/  RocksDB's native library
 *     watermark, damaged-…/  see CommitWatermark and WalQuarantine
 * </pre>
 *
 * <p>A directory with other content is never modified. While a store is being created it has {@code
 * format.new}, and {@code format} is written last. So a store that has lost its files is never
 * mistaken for a new one.
 */
final class StoreDirectory implements AutoCloseable {
    /** Raised when a format change needs a {@link FormatUpgrade}. */
    static final int VERSION = 1 + FormatUpgrade.STEPS.size();

    private static final String MAGIC = "rotamq store ";
    static final String FORMAT = "format";
    private static final String NEW = "format.new";
    static final String LOCK = "lock";

    private final Path directory;
    private final FileChannel channel;
    private boolean isNew;

    private StoreDirectory(Path directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /** Locks an existing store, or an empty directory for a new one. */
    static StoreDirectory acquire(Path directory) throws IOException {
        requireStoreOrEmpty(directory);
        create(directory);
        StoreDirectory storeDirectory = new StoreDirectory(directory, lock(directory));
        try {
            storeDirectory.readFormat();
            return storeDirectory;
        } catch (IOException | RuntimeException e) {
            storeDirectory.close();
            throw e;
        }
    }

    private static void create(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (!Files.exists(directory)) {
            Files.createDirectories(directory);
            if (parent != null) {
                sync(parent);
            }
        }
    }

    Path database() {
        return database(directory);
    }

    static Path database(Path directory) {
        return directory.resolve("db");
    }

    Path library() {
        return directory.resolve("native");
    }

    boolean isNew() {
        return isNew;
    }

    /**
     * Called once RocksDB is open: writes the process id into the lock file, and marks a new store
     * as complete.
     */
    void markOpened() throws IOException {
        String name = "process " + ProcessHandle.current().pid();
        channel.truncate(0);
        channel.write(ByteBuffer.wrap(name.getBytes(StandardCharsets.ISO_8859_1)), 0);
        if (isNew) {
            writeFormat(directory);
            Files.deleteIfExists(directory.resolve(NEW));
            isNew = false;
        }
    }

    /** Marks a directory as a store. Its files must be synced first. */
    static void writeFormat(Path directory) throws IOException {
        writeFormat(directory, VERSION);
    }

    /** Replaces the format version atomically. */
    static void writeFormat(Path directory, int version) throws IOException {
        Path written = directory.resolve("format.tmp");
        write(written, MAGIC + version + "\n");
        Files.move(written, directory.resolve(FORMAT), StandardCopyOption.ATOMIC_MOVE);
        sync(directory);
    }

    /** Syncs a directory, so that created and renamed files survive a power cut. */
    static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** The format version of the store in a directory. */
    static int version(Path directory) throws IOException {
        Path format = directory.resolve(FORMAT);
        if (!Files.isRegularFile(format)) {
            throw new StoreException(directory + " holds no RotaMQ store");
        }
        String text = Files.readString(format, StandardCharsets.ISO_8859_1).strip();
        if (!text.matches(MAGIC + "[0-9]{1,9}")) {
            throw new StoreException(format + " is damaged: restore a backup");
        }
        int version = Integer.parseInt(text.substring(MAGIC.length()));
        if (version > VERSION) {
            throw new StoreException(
                    "%s has format %d, this RotaMQ knows %d: use a newer one"
                            .formatted(directory, version, VERSION));
        }
        return version;
    }

    static boolean isEmpty(Path directory) throws IOException {
        return entries(directory).isEmpty();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private static void requireStoreOrEmpty(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        if (!Files.isDirectory(directory)) {
            throw new StoreException(directory + " is not a directory");
        }
        List<String> names = entries(directory);
        boolean usable =
                names.contains(FORMAT) || names.contains(NEW) || List.of(LOCK).containsAll(names);
        if (!usable) {
            throw new StoreException(
                    directory + " holds other files and no RotaMQ store: use an empty directory");
        }
    }

    private void readFormat() throws IOException {
        if (Files.exists(directory.resolve(FORMAT))) {
            FormatUpgrade.all(directory, version(directory), FormatUpgrade.STEPS);
            if (!Files.isRegularFile(database().resolve("CURRENT"))) {
                throw new StoreException(directory + " has lost its files in db: restore a backup");
            }
            return;
        }
        // Without a format file nothing was committed; other files are from a failed creation.
        isNew = true;
        write(directory.resolve(NEW), MAGIC + VERSION + "\n");
    }

    /** Writes nothing, since a snapshot may be read-only. Null if the store was never opened. */
    static @Nullable FileChannel lockForReading(Path directory) throws IOException {
        Path file = directory.resolve(LOCK);
        return Files.exists(file) ? lock(directory, FileChannel.open(file), true) : null;
    }

    private static FileChannel lock(Path directory) throws IOException {
        FileChannel channel =
                FileChannel.open(
                        directory.resolve(LOCK),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE);
        return lock(directory, channel, false);
    }

    private static FileChannel lock(Path directory, FileChannel channel, boolean shared)
            throws IOException {
        if (tryLock(channel, shared) == null) {
            Path file = directory.resolve(LOCK);
            String holder = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
            channel.close();
            throw new StoreException(
                    directory + " is in use by " + (holder.isEmpty() ? "another process" : holder));
        }
        return channel;
    }

    private static @Nullable FileLock tryLock(FileChannel channel, boolean shared)
            throws IOException {
        try {
            return channel.tryLock(0, Long.MAX_VALUE, shared);
        } catch (OverlappingFileLockException e) {
            return null; // this process holds the lock
        }
    }

    private static void write(Path file, String text) throws IOException {
        try (FileChannel channel =
                FileChannel.open(
                        file,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1)));
            channel.force(true);
        }
    }

    private static List<String> entries(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
