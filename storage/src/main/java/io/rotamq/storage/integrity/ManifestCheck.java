package io.rotamq.storage.integrity;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;

/**
 * Finds the manifest damage that RocksDB does not report. A record length in the last block may
 * point past the end of the file: RocksDB takes it for a torn tail, opens an older state and
 * deletes the newer tables. Unlike a torn tail, such a record has intact ones behind it. The other
 * kind is described in {@link RecyclableHeaders}.
 */
public final class ManifestCheck {
    private ManifestCheck() {}

    public static void verify(Path database) throws IOException, RocksDBException {
        String name =
                Files.readString(database.resolve("CURRENT"), StandardCharsets.ISO_8859_1).strip();
        if (!name.matches("MANIFEST-\\d+") || !Files.exists(database.resolve(name))) {
            return; // RocksDB reports that
        }
        Path manifest = database.resolve(name);
        if (hasRecordAfterDamage(lastBlock(manifest))
                || !RecyclableHeaders.typeOffsets(manifest).isEmpty()) {
            throw new RocksDBException(name + " is damaged: restore a backup");
        }
    }

    private static byte[] lastBlock(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Files.size(file) / LogBlock.SIZE * LogBlock.SIZE);
            return in.readNBytes(LogBlock.SIZE);
        }
    }

    private static boolean hasRecordAfterDamage(byte[] bytes) {
        LogBlock block = new LogBlock(bytes);
        return IntStream.range(block.intactEnd() + 1, bytes.length).anyMatch(block::isRecord);
    }
}
