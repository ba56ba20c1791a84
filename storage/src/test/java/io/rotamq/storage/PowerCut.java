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
 * Simulates a power cut during a group commit, by copying the store. The copy has the WAL up to the
 * last sync, followed by a prefix of the later writes or by random bytes. Other files are copied
 * whole, because RocksDB syncs them before it relies on them. The load must be too small to cause a
 * flush.
 */
public final class PowerCut {
    private final Path copy;
    private final Random random;
    private final Runnable onPowerCut;
    private final AtomicInteger groups = new AtomicInteger();
    private volatile boolean dark;
    private Path directory = Path.of("");
    private volatile long synced;

    /**
     * @param copy where to put the store as the power cut leaves it
     * @param onPowerCut runs at the cut, on the storage thread, before any further write is
     *     acknowledged
     */
    public PowerCut(Path copy, Random random, Runnable onPowerCut) {
        this.copy = copy;
        this.random = random;
        this.onPowerCut = onPowerCut;
    }

    /** Opens a store on the simulated disk. */
    public RocksDbStore open(StorageSettings settings) {
        directory = settings.directory();
        return RocksDbStore.open(settings, null, sink -> (part, sync) -> write(sink, part, sync));
    }

    /** Cuts the power during the last of this many further group commits. */
    public void after(int more) {
        groups.set(more);
    }

    /** The length of the WAL at its latest sync. */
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
                onPowerCut.run();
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

    /** The newest WAL file. */
    private static Path logFile(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("db"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .max(Path::compareTo)
                    .orElseThrow();
        }
    }
}
