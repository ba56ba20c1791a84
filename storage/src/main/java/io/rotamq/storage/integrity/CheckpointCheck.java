package io.rotamq.storage.integrity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Verifies the checksums of RocksDB checkpoints without changing them. A table that several
 * checkpoints share is read once. Used by one thread, after a store has been opened.
 */
public final class CheckpointCheck {
    private static final int OPEN_FILES = 20;

    private final Set<Object> verified = new HashSet<>();
    private final BooleanSupplier cancelled;

    /** {@code cancelled} is asked before each table. */
    public CheckpointCheck(BooleanSupplier cancelled) {
        this.cancelled = cancelled;
    }

    /**
     * What is damaged; empty if nothing is, or if the check was cancelled.
     *
     * @throws IOException if the check could not be made
     */
    public Optional<String> findDamage(Path checkpoint) throws IOException {
        try (DBOptions database = WalTracking.options();
                ColumnFamilyOptions column = new ColumnFamilyOptions();
                Options options = new Options(database, column).setMaxOpenFiles(OPEN_FILES)) {
            ManifestCheck.verify(checkpoint);
            RocksDB.openReadOnly(options, checkpoint.toString()).close();
            for (Path file : DurableFiles.list(checkpoint)) {
                if (file.toString().endsWith(".sst") && !cancelled.getAsBoolean()) {
                    verifyTable(file, options);
                }
            }
            return Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.of(e.getFile() + " is missing");
        } catch (RocksDBException e) {
            String message = String.valueOf(e.getMessage());
            if (message.contains("Too many open files")) {
                throw new IOException(message, e);
            }
            return Optional.of(message);
        }
    }

    private void verifyTable(Path file, Options options) throws IOException, RocksDBException {
        Object inode = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        if (inode == null || verified.add(inode)) {
            try (SstFileReader table = new SstFileReader(options)) {
                table.open(file.toString());
                table.verifyChecksum();
            }
        }
    }
}
