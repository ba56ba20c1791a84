package io.rotamq.storage.integrity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tells trouble with a disk from damage to the files on it. */
public final class DiskProbe {
    private static final int PROBE_BYTES = 2 << 20;

    /**
     * ENOSPC (blocks or inodes), EDQUOT, EMFILE and ENFILE: neither Java nor RocksDB gives errno.
     */
    private static final List<String> SHORTAGES =
            List.of("No space left on device", "quota exceeded", "Too many open files");

    private DiskProbe() {}

    /** Whether a file can be created, written and synced in a directory. */
    public static boolean isWritable(Path directory) {
        Path probe = directory.resolve("probe");
        try {
            try {
                DurableFiles.sync(Files.write(probe, new byte[PROBE_BYTES]));
            } finally {
                Files.deleteIfExists(probe);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether an error is a lack of space, inodes or file descriptors, which damages nothing. */
    public static boolean isShortage(RocksDBException error) {
        Status status = error.getStatus();
        return (status != null && status.getSubCode() == Status.SubCode.NoSpace)
                || isShortage(String.valueOf(error.getMessage()));
    }

    /** The same, by the message of an error. */
    public static boolean isShortage(String message) {
        return SHORTAGES.stream().anyMatch(message::contains);
    }
}
