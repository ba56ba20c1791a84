package io.rotamq.storage.integrity;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Works around https://github.com/facebook/rocksdb/issues/13333: RocksDB's log reader loops forever
 * on a damaged header whose type is one of a recycled log. This store recycles no logs, but the
 * random bytes of a torn tail have such a type once in 43 times.
 */
public final class RecyclableHeaders {
    private static final Set<Integer> TYPES = Set.of(5, 6, 7, 8, 11, 131);

    /** Fails the record's checksum, so that RocksDB treats it like any other damage. */
    private static final byte INVALID_TYPE = 127;

    private RecyclableHeaders() {}

    /** The write-ahead logs of a database that have such a header. */
    public static List<Path> affectedLogs(Path database) throws IOException {
        List<Path> affected = new ArrayList<>();
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(database, "*.log")) {
            for (Path log : logs) {
                if (!typeOffsets(log).isEmpty()) {
                    affected.add(log);
                }
            }
        }
        return affected;
    }

    /** Replaces the log with a changed copy, since a hard link may preserve the original. */
    public static void invalidate(Path log) throws IOException {
        Path copy = log.resolveSibling("invalidating.tmp");
        Files.copy(log, copy, StandardCopyOption.REPLACE_EXISTING);
        try (FileChannel channel = FileChannel.open(copy, StandardOpenOption.WRITE)) {
            for (long offset : typeOffsets(log)) {
                channel.write(ByteBuffer.wrap(new byte[] {INVALID_TYPE}), offset);
            }
            channel.force(true);
        }
        DurableFiles.move(copy, log);
    }

    /** RocksDB skips the rest of a block after a damaged record, so only the first one matters. */
    static List<Long> typeOffsets(Path file) throws IOException {
        List<Long> offsets = new ArrayList<>();
        try (InputStream in = Files.newInputStream(file)) {
            for (long start = 0; ; start += LogBlock.SIZE) {
                byte[] block = in.readNBytes(LogBlock.SIZE);
                int type = new LogBlock(block).intactEnd() + LogBlock.TYPE_AT;
                if (type < block.length && TYPES.contains(Byte.toUnsignedInt(block[type]))) {
                    offsets.add(start + type);
                }
                if (block.length < LogBlock.SIZE) {
                    return List.copyOf(offsets);
                }
            }
        } catch (NoSuchFileException removedByARunningBroker) {
            return List.of();
        }
    }
}
