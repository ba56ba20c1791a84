package io.rotamq.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Cuts the power of a store's disk in the middle of a group. What it leaves is in a copy: of the
 * log file everything up to the last sync, and of what was written since then a part, or rubbish of
 * the same length. Told apart by the length of the file when a sync returned. The other files are
 * as they are, because RocksDB syncs those itself before it relies on them; the load has to be too
 * small for new ones to appear meanwhile.
 */
public final class PowerCut {
    private final Path copy;
    private final Random random;
    private final Runnable whenDark;
    private final AtomicInteger groups = new AtomicInteger();
    private volatile boolean dark;
    private Path directory = Path.of("");
    private volatile long synced;

    /**
     * @param copy of the store as it is afterwards
     * @param whenDark what happens then; on the storage thread, which never told anybody since
     */
    public PowerCut(Path copy, Random random, Runnable whenDark) {
        this.copy = copy;
        this.random = random;
        this.whenDark = whenDark;
    }

    /** A store on that disk. */
    public RocksDbStore open(StorageSettings settings) {
        directory = settings.directory();
        return RocksDbStore.open(settings, null, sink -> (part, sync) -> write(sink, part, sync));
    }

    /** Lets so many more groups reach the disk; the power goes with the last of them. */
    public void after(int more) {
        groups.set(more);
    }

    /** Length of the log when it was synced last. */
    long synced() {
        return synced;
    }

    boolean isDark() {
        return dark;
    }

    /** On the storage thread. */
    private void write(BatchWriter.Sink sink, WriteBatch part, boolean sync)
            throws RocksDBException {
        if (dark) {
            throw new RocksDBException("no power");
        }
        boolean last = groups.getAndUpdate(left -> Math.max(0, left - 1)) == 1;
        sink.write(part, sync && !last);
        try {
            if (last) {
                copyAsAfterACut();
                dark = true;
                whenDark.run();
                throw new RocksDBException("no power");
            }
            if (sync) {
                synced = Files.size(logFile(directory));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void copyAsAfterACut() throws IOException {
        Files.createDirectories(copy.resolve("db"));
        Files.copy(directory.resolve("format"), copy.resolve("format"));
        Files.copy(directory.resolve("watermark"), copy.resolve("watermark"));
        try (Stream<Path> files = Files.list(directory.resolve("db"))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve("db").resolve(file.getFileName()));
            }
        }
        tear(logFile(copy));
    }

    private void tear(Path log) throws IOException {
        long length = Files.size(log);
        int unsynced = (int) (length - synced);
        int kept = random.nextInt(unsynced);
        try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE)) {
            channel.truncate(synced + kept);
            if (random.nextBoolean()) {
                byte[] rubbish = new byte[unsynced - kept];
                if (random.nextBoolean()) {
                    random.nextBytes(rubbish);
                }
                channel.write(ByteBuffer.wrap(rubbish), synced + kept);
            }
        }
    }

    /** The newest. */
    private static Path logFile(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("db"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .max(Path::compareTo)
                    .orElseThrow();
        }
    }
}
