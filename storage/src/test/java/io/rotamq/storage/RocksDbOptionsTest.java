package io.rotamq.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Store.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

class RocksDbOptionsTest {
    private static final int TABLES = 40;
    private static final long MIB = 1 << 20;

    private static byte[] key(long id) {
        return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
    }

    /** A flush looks up each range deletion in the older tables, as after sessions have moved. */
    @Test
    void aFlushReopensNoTableWhileAllFitTheLimitOfOpenFiles(@TempDir Path directory)
            throws Exception {
        RocksDB.loadLibrary();
        StorageSettings replica =
                new StorageSettings(directory, Sync.COMMIT, 0, MIB, 8 * MIB, 8 * MIB, 64);
        try (RocksDbOptions tuned = new RocksDbOptions(replica);
                Statistics statistics = new Statistics();
                Options options =
                        new Options(tuned.database(), tuned.column(Kind.SUBSCRIPTION))
                                .setCreateIfMissing(true)
                                .setDisableAutoCompactions(true)
                                .setStatistics(statistics);
                FlushOptions flush = new FlushOptions().setWaitForFlush(true);
                RocksDB rocks = RocksDB.open(options, directory.toString())) {
            for (int table = 0; table < TABLES; table++) {
                rocks.put(key(0), key(table));
                rocks.put(key(100), key(table));
                rocks.flush(flush);
            }
            for (long session = 1; session < 100; session++) {
                rocks.deleteRange(key(session), key(session + 1));
            }
            rocks.flush(flush);

            assertThat(statistics.getTickerCount(TickerType.NO_FILE_OPENS)).isEqualTo(TABLES + 1);
        }
    }
}
