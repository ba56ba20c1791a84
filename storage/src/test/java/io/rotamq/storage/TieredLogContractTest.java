package io.rotamq.storage;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.LogContract;
import io.rotamq.storage.cold.ColdTier;
import io.rotamq.storage.cold.DirectoryObjectStore;
import io.rotamq.storage.cold.RecordFormat;
import io.rotamq.storage.cold.TierPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** The log contract through the cold tier's decorator; in this package, to inject disk failures. */
class TieredLogContractTest extends LogContract {
    @TempDir Path directory;
    private RocksDbStore store;
    private ColdTier tier;
    private volatile boolean broken;

    @Override
    protected Log open() {
        store =
                RocksDbStore.open(
                        StorageSettings.of(directory.resolve("store"), Sync.OS),
                        () -> Long.MAX_VALUE,
                        sink ->
                                (part, sync) -> {
                                    if (broken) {
                                        throw new RocksDBException("broken disk");
                                    }
                                    sink.write(part, sync);
                                });
        TierPolicy policy = new TierPolicy(_ -> true, 1, 0, Duration.ZERO, Duration.ZERO, 0);
        tier =
                new ColdTier(
                        store,
                        store::log,
                        new DirectoryObjectStore(directory),
                        policy,
                        new RecordFormat(_ -> 0, _ -> 0),
                        InstantSource.system());
        return tier.open("test");
    }

    @Override
    protected void close() {
        tier.close();
        store.close();
    }

    @Override
    protected void breakDisk(Log log) {
        broken = true;
    }
}
