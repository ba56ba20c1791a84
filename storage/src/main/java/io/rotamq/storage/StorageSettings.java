package io.rotamq.storage;

import java.nio.file.Path;

/**
 * The location and limits of a store. Sizes are in bytes.
 *
 * @param directory used by the store alone; created if it does not exist
 * @param reserve with less free disk space, only deletions and essential writes are accepted
 * @param queueLimit uncommitted bytes at which writers block
 * @param writeBuffers memory for the memtables of all column families
 * @param blockCache memory for cached blocks, including filters and indexes
 * @param openFiles SST files that may be open at once
 */
public record StorageSettings(
        Path directory,
        Sync sync,
        long reserve,
        long queueLimit,
        long writeBuffers,
        long blockCache,
        int openFiles) {
    public static final int OPEN_FILES = 512;

    private static final long MIB = 1 << 20;

    public StorageSettings(
            Path directory,
            Sync sync,
            long reserve,
            long queueLimit,
            long writeBuffers,
            long blockCache) {
        this(directory, sync, reserve, queueLimit, writeBuffers, blockCache, OPEN_FILES);
    }

    /** Defaults for a small machine: about 120 MiB of native memory. */
    public static StorageSettings of(Path directory, Sync sync) {
        return new StorageSettings(directory, sync, 1024 * MIB, 64 * MIB, 64 * MIB, 32 * MIB);
    }

    public StorageSettings withReserve(long bytes) {
        return new StorageSettings(
                directory, sync, bytes, queueLimit, writeBuffers, blockCache, openFiles);
    }

    public StorageSettings withSync(Sync mode) {
        return new StorageSettings(
                directory, mode, reserve, queueLimit, writeBuffers, blockCache, openFiles);
    }
}
