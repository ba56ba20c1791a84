package io.rotamq.storage;

import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.Store.Visitor;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.integrity.ManifestCheck;
import io.rotamq.storage.integrity.RecyclableHeaders;
import java.io.IOException;
import java.nio.ByteBuffer;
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
 * What a store holds at the moment when it is opened, while a broker may be working on it: takes no
 * lock and changes no file. Used by one thread.
 */
public final class StoreView implements AutoCloseable {
    /** A broker may remove a file between the look at the list of files and its opening. */
    private static final int ATTEMPTS = 20;

    private final RocksDB rocks;
    private final Quiet quiet;
    private final DBOptions options;
    private final ColumnFamilyOptions columnOptions;
    private final List<ColumnFamilyHandle> handles;
    private final Map<Kind, ColumnFamilyHandle> columns = new EnumMap<>(Kind.class);

    /** Without one RocksDB begins a log file among those of the broker. */
    private static final class Quiet extends Logger {
        Quiet() {
            super(InfoLogLevel.FATAL_LEVEL);
        }

        @Override
        protected void log(InfoLogLevel level, String message) {
            // What matters comes as an exception.
        }
    }

    private StoreView(
            RocksDB rocks,
            Quiet quiet,
            DBOptions options,
            ColumnFamilyOptions columnOptions,
            List<ColumnFamilyHandle> handles)
            throws RocksDBException {
        this.rocks = rocks;
        this.quiet = quiet;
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
     * Opens a store for looking.
     *
     * @throws StoreException when there is none, or one that this version does not know
     */
    public static StoreView open(Path directory) {
        try {
            int version = Premises.version(directory);
            if (version != Premises.VERSION) {
                throw new StoreException(
                        "%s has format %d: start RotaMQ on it once, then look"
                                .formatted(directory, version));
            }
            if (!RecyclableHeaders.affectedLogs(Premises.database(directory)).isEmpty()) {
                throw new StoreException(
                        "%s has a torn or damaged write-ahead log: start RotaMQ on it once, then look"
                                .formatted(directory));
            }
        } catch (IOException e) {
            throw new StoreException("cannot use " + directory + ": " + e, e);
        }
        RocksDB.loadLibrary();
        String path = Premises.database(directory).toString();
        for (int attempt = 1; ; attempt++) {
            try {
                ManifestCheck.verify(Premises.database(directory));
                return attempt(path);
            } catch (IOException | RocksDBException e) {
                if (attempt == ATTEMPTS) {
                    throw new StoreException(
                            "cannot look at %s while it changes, or it is damaged; look at a backup: %s"
                                    .formatted(directory, e.getMessage()),
                            e);
                }
            }
        }
    }

    private static StoreView attempt(String path) throws RocksDBException {
        Quiet quiet = new Quiet();
        DBOptions options = new DBOptions().setMaxOpenFiles(-1);
        options.setLogger(quiet);
        ColumnFamilyOptions column = new ColumnFamilyOptions();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try {
            List<ColumnFamilyDescriptor> descriptors = descriptors(path, column);
            RocksDB rocks = RocksDB.openReadOnly(options, path, descriptors, handles);
            return new StoreView(rocks, quiet, options, column, handles);
        } catch (RocksDBException e) {
            column.close();
            options.close();
            quiet.close();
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

    /** Shows all entries of a kind in the order of their keys. */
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

    /** How many records of a log this store holds; the time does not depend on that. */
    public long records(String log) {
        byte[] name = log.getBytes(StandardCharsets.UTF_8);
        try (RocksIterator chunks = rocks.newIterator(columns.get(Kind.LOG))) {
            byte[] meta = rocks.get(columns.get(Kind.CURSOR), RocksDbLog.metaKey(name));
            long first = meta == null ? 0 : ByteBuffer.wrap(meta).getLong(Long.BYTES);
            chunks.seekForPrev(RocksDbLog.recordKey(name, Long.MAX_VALUE));
            chunks.status();
            boolean found =
                    chunks.isValid()
                            && Arrays.compareUnsigned(
                                            chunks.key(), RocksDbLog.recordKey(name, first))
                                    >= 0;
            return found ? LogChunk.lastOffset(chunks.key()) + 1 - first : 0;
        } catch (RocksDBException e) {
            throw new StoreException("cannot read log %s: %s".formatted(log, e.getMessage()), e);
        }
    }

    /** Bytes of a kind in tables, compressed; what is only in log files does not count. */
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
        quiet.close();
    }
}
