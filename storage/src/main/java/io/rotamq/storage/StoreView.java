package io.rotamq.storage;

import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.Store.Visitor;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.integrity.ManifestCheck;
import io.rotamq.storage.integrity.RecyclableHeaders;
import io.rotamq.storage.integrity.WalTracking;
import io.rotamq.storage.layout.LogChunk;
import io.rotamq.storage.layout.LogKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Logger;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * A read-only snapshot of a store that a running broker may have open. It takes no lock and changes
 * no file. Used by one thread.
 */
public final class StoreView implements AutoCloseable {
    /**
     * A running broker may delete a file after the manifest is read and before the file is opened.
     */
    private static final int ATTEMPTS = 20;

    private final RocksDB rocks;
    private final SilentLogger logger;
    private final DBOptions options;
    private final ColumnFamilyOptions columnOptions;
    private final List<ColumnFamilyHandle> handles;
    private final Map<Kind, ColumnFamilyHandle> columns = new EnumMap<>(Kind.class);

    /** Without a logger, RocksDB would create an info log in the broker's directory. */
    private static final class SilentLogger extends Logger {
        SilentLogger() {
            super(InfoLogLevel.FATAL_LEVEL);
        }

        @Override
        protected void log(InfoLogLevel level, String message) {
            // Errors are also thrown as exceptions.
        }
    }

    private StoreView(
            RocksDB rocks,
            SilentLogger logger,
            DBOptions options,
            ColumnFamilyOptions columnOptions,
            List<ColumnFamilyHandle> handles)
            throws RocksDBException {
        this.rocks = rocks;
        this.logger = logger;
        this.options = options;
        this.columnOptions = columnOptions;
        this.handles = handles;
        for (ColumnFamilyHandle handle : handles) {
            String name = new String(handle.getName(), StandardCharsets.UTF_8);
            for (Kind kind : Kind.values()) {
                if (kind.label().equals(name)) {
                    columns.put(kind, handle);
                }
            }
        }
    }

    /**
     * Opens a store read-only.
     *
     * @throws StoreException if the directory holds no store, or one of another format version
     */
    public static StoreView open(Path directory) {
        try {
            int version = StoreDirectory.version(directory);
            if (version != StoreDirectory.VERSION) {
                throw new StoreException(
                        "%s has format %d: start RotaMQ on it once, then try again"
                                .formatted(directory, version));
            }
            if (!RecyclableHeaders.affectedLogs(StoreDirectory.database(directory)).isEmpty()) {
                throw new StoreException(
                        "%s has a torn or damaged write-ahead log: start RotaMQ on it once, then try again"
                                .formatted(directory));
            }
        } catch (IOException e) {
            throw new StoreException("cannot use " + directory + ": " + e, e);
        }
        RocksDB.loadLibrary();
        String path = StoreDirectory.database(directory).toString();
        for (int attempt = 1; ; attempt++) {
            try {
                ManifestCheck.verify(StoreDirectory.database(directory));
                return openReadOnly(path);
            } catch (IOException | RocksDBException e) {
                if (attempt == ATTEMPTS) {
                    throw new StoreException(
                            "cannot read %s, which is changing too fast or is damaged; inspect a backup: %s"
                                    .formatted(directory, e.getMessage()),
                            e);
                }
            }
        }
    }

    private static StoreView openReadOnly(String path) throws RocksDBException {
        SilentLogger logger = new SilentLogger();
        DBOptions options = WalTracking.options().setMaxOpenFiles(-1);
        options.setLogger(logger);
        ColumnFamilyOptions column = new ColumnFamilyOptions();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try {
            List<ColumnFamilyDescriptor> descriptors = descriptors(path, column);
            RocksDB rocks = RocksDB.openReadOnly(options, path, descriptors, handles);
            return new StoreView(rocks, logger, options, column, handles);
        } catch (RocksDBException e) {
            column.close();
            options.close();
            logger.close();
            throw e;
        }
    }

    private static List<ColumnFamilyDescriptor> descriptors(String path, ColumnFamilyOptions column)
            throws RocksDBException {
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        try (Options options = new Options()) {
            for (byte[] name : RocksDB.listColumnFamilies(options, path)) {
                descriptors.add(new ColumnFamilyDescriptor(name, column));
            }
        }
        return descriptors;
    }

    /** Visits all entries of a kind in key order. */
    public void forEach(Kind kind, Visitor visitor) {
        ColumnFamilyHandle column = columns.get(kind);
        if (column == null) {
            return; // written by a version that did not have that kind
        }
        try (ReadOptions reading = new ReadOptions().setFillCache(false);
                RocksIterator entries = rocks.newIterator(column, reading)) {
            for (entries.seekToFirst(); entries.isValid(); entries.next()) {
                visitor.entry(entries.key(), entries.value());
            }
            entries.status();
        } catch (RocksDBException e) {
            throw new StoreException(
                    "cannot read %s entries: %s".formatted(kind.label(), e.getMessage()), e);
        }
    }

    /** The number of records that a log has in this store, found without a scan. */
    public long records(String log) {
        byte[] name = log.getBytes(StandardCharsets.UTF_8);
        try (RocksIterator chunks = rocks.newIterator(columns.get(Kind.LOG))) {
            LogKeys keys = new LogKeys(name);
            byte[] meta = rocks.get(columns.get(Kind.CURSOR), keys.meta());
            long first = meta == null ? 0 : LogKeys.firstOffsetIn(meta);
            chunks.seekForPrev(keys.record(Long.MAX_VALUE));
            chunks.status();
            boolean found =
                    chunks.isValid()
                            && Arrays.compareUnsigned(chunks.key(), keys.record(first)) >= 0;
            return found ? LogChunk.lastOffset(chunks.key()) + 1 - first : 0;
        } catch (RocksDBException e) {
            throw new StoreException("cannot read log %s: %s".formatted(log, e.getMessage()), e);
        }
    }

    /** The compressed size of a kind's SST files, without the write-ahead log. */
    public long fileBytes(Kind kind) {
        ColumnFamilyHandle column = columns.get(kind);
        try {
            return column == null
                    ? 0
                    : rocks.getLongProperty(column, "rocksdb.total-sst-files-size");
        } catch (RocksDBException e) {
            throw new StoreException("cannot measure the store: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        handles.forEach(ColumnFamilyHandle::close);
        rocks.close();
        columnOptions.close();
        options.close();
        logger.close();
    }
}
