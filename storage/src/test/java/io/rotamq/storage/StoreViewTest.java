package io.rotamq.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Store;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;

class StoreViewTest {

    private static final byte[] KEY = {1};

    @Test
    void readsAStoreWhoseManifestListsAWalFile(@TempDir Path directory) throws RocksDBException {
        List<byte[]> keys = new ArrayList<>();
        try (Database database = Database.open(StorageSettings.of(directory, Sync.COMMIT));
                FlushOptions flush = new FlushOptions()) {
            // The unflushed column family keeps the closed WAL file alive.
            database.rocks().put(database.column(Store.Kind.RULE), KEY, KEY);
            database.rocks().put(database.column(Store.Kind.META), KEY, KEY);
            database.rocks().flush(flush, database.column(Store.Kind.META));
            database.rocks().syncWal();

            try (StoreView view = StoreView.open(directory)) {
                view.forEach(Store.Kind.RULE, (key, _) -> keys.add(key));
            }
        }

        assertThat(keys).containsExactly(KEY);
    }
}
