package io.rotamq.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import java.io.File;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** During a rolling upgrade, a node of the previous release may get this one's files. */
class PreviousRocksDbIT {
    private static final int RECORDS = 20_000;

    /** Evenly spaced keys fill many blocks, which tempts a newer RocksDB to mark its index. */
    @Test
    void readsTheFilesOfThisRelease(@TempDir Path directory) throws Exception {
        Path backup = directory.resolve("backup");
        try (RocksDbStore store =
                RocksDbStore.open(StorageSettings.of(directory.resolve("store"), Sync.OS))) {
            Batch batch = new Batch();
            for (long i = 0; i < RECORDS; i++) {
                batch.put(Kind.MESSAGE, ByteBuffer.allocate(8).putLong(i).array(), new byte[100]);
            }
            Recorder recorder = new Recorder();
            recorder.write(store, batch);
            assertThat(recorder.settle()).isEmpty();
            store.backup(backup);
        }

        Process reader =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                "target/dependency/previous-rocksdb.jar"
                                        + File.pathSeparator
                                        + "target/test-classes",
                                Counter.class.getName(),
                                backup.resolve("db").toString())
                        .redirectErrorStream(true)
                        .start();

        assertThat(reader.inputReader(UTF_8).readAllLines()).contains("message " + RECORDS);
        assertThat(reader.waitFor()).isZero();
    }

    /** Prints the number of records in each column family. */
    static final class Counter {
        private Counter() {}

        static void main(String[] arguments) throws RocksDBException {
            RocksDB.loadLibrary();
            List<ColumnFamilyDescriptor> columns =
                    RocksDB.listColumnFamilies(new Options(), arguments[0]).stream()
                            .map(ColumnFamilyDescriptor::new)
                            .toList();
            List<ColumnFamilyHandle> handles = new ArrayList<>();
            RocksDB database = RocksDB.open(new DBOptions(), arguments[0], columns, handles);
            for (ColumnFamilyHandle column : handles) {
                RocksIterator records = database.newIterator(column);
                int count = 0;
                for (records.seekToFirst(); records.isValid(); records.next()) {
                    count++;
                }
                records.status();
                IO.println(new String(column.getName(), UTF_8) + " " + count);
            }
        }
    }
}
