package io.rotamq.storage;

import io.rotamq.core.port.Store.Kind;
import io.rotamq.storage.integrity.WalTracking;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WALRecoveryMode;

/**
 * RocksDB's options, tuned for two cores and little memory. Native memory is the write buffers, the
 * block cache (which includes indexes and filters) and a few MiB. Must stay open as long as the
 * database.
 */
final class RocksDbOptions implements AutoCloseable {
    private static final long MIB = 1 << 20;

    /**
     * Few threads read. A shard must hold a large file's whole filter, or every point read loads
     * that filter again.
     */
    private static final int CACHE_SHARD_BITS = 1;

    /** Kinds whose entries are usually deleted soon after they are written. */
    private static final Set<Kind> QUEUES =
            EnumSet.of(
                    Kind.MESSAGE,
                    Kind.DELIVERY,
                    Kind.INBOUND,
                    Kind.REPLAY,
                    Kind.BACKLOG,
                    Kind.LOG,
                    Kind.CURSOR);

    private final Cache cache;
    private final BloomFilter filter = new BloomFilter(10);

    /**
     * Consuming a queue leaves tombstones. Compacting files that are half tombstones keeps scans
     * fast and frees disk space.
     */
    private final TablePropertiesCollectorFactory deletions =
            TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                    10_000, 5_000, 0.5);

    private final DBOptions database;
    private final ColumnFamilyOptions queue;
    private final ColumnFamilyOptions deliveries;
    private final ColumnFamilyOptions table;

    RocksDbOptions(StorageSettings settings) {
        cache = new LRUCache(settings.blockCache(), CACHE_SHARD_BITS);
        database = database(settings);
        queue = tuned(queues(1), settings);
        deliveries = tuned(queues(Long.BYTES), settings); // by session
        table = tuned(new ColumnFamilyOptions(), settings);
    }

    DBOptions database() {
        return database;
    }

    ColumnFamilyOptions column(Kind kind) {
        if (kind == Kind.DELIVERY) {
            return deliveries;
        }
        return QUEUES.contains(kind) ? queue : table;
    }

    private static DBOptions database(StorageSettings settings) {
        return WalTracking.options()
                .setCreateMissingColumnFamilies(true)
                .setDbWriteBufferSize(settings.writeBuffers())
                // A rarely written column family must not keep old WAL files for ever.
                .setMaxTotalWalSize(4 * settings.writeBuffers())
                .setMaxBackgroundJobs(2)
                .setMaxSubcompactions(1)
                .setBytesPerSync(MIB)
                // Tolerates a torn tail; CommitWatermark tells that from damage.
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                .setParanoidChecks(true)
                .setMaxOpenFiles(settings.openFiles())
                // In the default 64 shards, two tables of a replica can evict each other. A flush
                // would then reopen them for each range deletion, and stall for seconds.
                .setTableCacheNumshardbits(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(4 * MIB)
                .setKeepLogFileNum(4)
                .setStatsDumpPeriodSec(0);
    }

    /**
     * Consecutive writes to a queue have neighbouring keys, so the memtable's search starts at the
     * last write with the same prefix. Each prefix takes about 250 bytes of the write buffer.
     */
    private ColumnFamilyOptions queues(int prefixBytes) {
        // The Java binding has the hint only as text, and the collector only on combined options.
        Properties hint = new Properties();

        hint.setProperty(
                "memtable_insert_with_hint_prefix_extractor",
                "rocksdb.CappedPrefix." + prefixBytes);
        try (ColumnFamilyOptions hinted =
                        Objects.requireNonNull(
                                ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hint));
                DBOptions unused = new DBOptions();
                Options all = new Options(unused, hinted)) {
            all.setTablePropertiesCollectorFactory(List.of(deletions));
            return new ColumnFamilyOptions(all);
        }
    }

    private ColumnFamilyOptions tuned(ColumnFamilyOptions options, StorageSettings settings) {
        return options.setWriteBufferSize(settings.writeBuffers() / 4)
                .setMaxWriteBufferNumber(3)
                .setArenaBlockSize(MIB / 4)
                .setTargetFileSizeBase(32 * MIB)
                .setMaxBytesForLevelBase(128 * MIB)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(
                        new BlockBasedTableConfig()
                                .setBlockCache(cache)
                                .setBlockSize(16 << 10)
                                .setFilterPolicy(filter)
                                .setCacheIndexAndFilterBlocks(true)
                                .setPinL0FilterAndIndexBlocksInCache(true)
                                // During an upgrade, a node with RocksDB 10 may get a snapshot.
                                .setFormatVersion(6)
                                .setUniformCvThreshold(-1));
    }

    @Override
    public void close() {
        database.close();
        queue.close();
        deliveries.close();
        table.close();
        deletions.close();
        filter.close();
        cache.close();
    }
}
