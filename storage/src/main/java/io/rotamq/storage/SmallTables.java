package io.rotamq.storage;

import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;

/**
 * Merges neighbouring small table files. Ids only rise, so what one flush writes seldom overlaps an
 * older file. RocksDB moves such a file to the last level unchanged, tombstones included, and never
 * has a reason to compact it again.
 */
final class SmallTables {
    private static final long SMALL_BYTES = 1 << 20;

    /** Bounds the time and the space that one merge takes. */
    private static final int MAXIMUM_FILES = 64;

    private SmallTables() {}

    static void merge(RocksDB rocks, ColumnFamilyHandle column) throws RocksDBException {
        for (LevelMetaData level : rocks.getColumnFamilyMetaData(column).levels()) {
            // RocksDB itself limits the number of files in level 0.
            if (level.level() > 0) {
                for (List<String> files : neighbours(level.files())) {
                    merge(rocks, column, files, level.level());
                }
            }
        }
    }

    /** The files of a level are in key order. */
    private static List<List<String>> neighbours(List<SstFileMetaData> files) {
        List<List<String>> series = new ArrayList<>();
        series.add(new ArrayList<>());
        for (SstFileMetaData file : files) {
            boolean small = file.size() < SMALL_BYTES && !file.beingCompacted();
            if (!small || series.getLast().size() == MAXIMUM_FILES) {
                series.add(new ArrayList<>());
            }
            if (small) {
                series.getLast().add(file.fileName());
            }
        }
        return series.stream().filter(names -> names.size() > 1).toList();
    }

    private static void merge(
            RocksDB rocks, ColumnFamilyHandle column, List<String> files, int level)
            throws RocksDBException {
        try (CompactionOptions options = new CompactionOptions()) {
            options.setCompression(CompressionType.LZ4_COMPRESSION);
            rocks.compactFiles(options, column, files, level, 0, null);
        } catch (RocksDBException e) {
            Status.Code code = e.getStatus() == null ? null : e.getStatus().getCode();
            // These mean that another compaction has taken one of the files meanwhile.
            if (code != Status.Code.Aborted && code != Status.Code.InvalidArgument) {
                throw e;
            }
        }
    }
}
