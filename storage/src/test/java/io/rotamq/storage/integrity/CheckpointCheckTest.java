package io.rotamq.storage.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class CheckpointCheckTest {
    private static final byte[] KEY = {1};

    @TempDir private Path directory;
    private RocksDB rocks;
    private ColumnFamilyHandle second;

    @BeforeEach
    void open() throws RocksDBException {
        RocksDB.loadLibrary();

        Options options = new Options(WalTracking.options(), new ColumnFamilyOptions());
        rocks = RocksDB.open(options.setCreateIfMissing(true), directory.resolve("db").toString());
        second = rocks.createColumnFamily(new ColumnFamilyDescriptor(new byte[] {'x'}));
    }

    @AfterEach
    void close() {
        second.close();
        rocks.close();
    }

    @Test
    void aManifestThatTracksAWalFileIsIntact() throws Exception {
        writeToBoth();
        try (FlushOptions flush = new FlushOptions()) {
            rocks.flush(flush, second);
        }
        rocks.syncWal();

        assertThat(new CheckpointCheck(() -> false).findDamage(directory.resolve("db"))).isEmpty();
    }

    @Test
    void checkpointsOfABusyDatabaseAreIntact() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        FutureTask<Boolean> writer =
                new FutureTask<>(() -> {
                    while (!done.get()) {
                        writeToBoth();
                        LockSupport.parkNanos(100_000);
                    }
                    return true;
                });
        Thread.ofPlatform().start(writer);
        try (Checkpoint checkpoints = Checkpoint.create(rocks)) {
            for (int i = 0; i < 10; i++) {
                Path checkpoint = directory.resolve("checkpoint-" + i);
                checkpoints.createCheckpoint(checkpoint.toString());
                assertThat(new CheckpointCheck(() -> false).findDamage(checkpoint)).isEmpty();
            }
        } finally {
            done.set(true);
            writer.get();
        }
    }

    private void writeToBoth() throws RocksDBException {
        rocks.put(KEY, KEY);
        rocks.put(second, KEY, KEY);
    }
}
