package io.rotamq.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SupersededDataTest {
    @TempDir private Path data;

    @Test
    void aNodeThatHasStoredNothingIsEmptied() throws IOException {
        create(own(), Store.Kind.META);
        create(replica(), Store.Kind.META);

        assertThat(SupersededData.deleteIfEmpty(StorageSettings.of(own(), Sync.COMMIT))).isTrue();
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void aReplicaOfAnotherNodesSessionsIsKept() throws IOException {
        Path replica = replica();
        create(own(), Store.Kind.META);
        create(replica, Store.Kind.SESSION);

        assertThat(SupersededData.deleteIfEmpty(StorageSettings.of(own(), Sync.COMMIT))).isFalse();
        assertThat(replica).isNotEmptyDirectory();
    }

    private Path own() {
        return data.resolve("store");
    }

    private Path replica() {
        return DataDirectory.replicaStore(DataDirectory.rootOf(own()), UUID.randomUUID());
    }

    /** Closing completes the write. */
    private static void create(Path directory, Store.Kind kind) {
        try (RocksDbStore store =
                RocksDbStore.open(StorageSettings.of(directory, Sync.COMMIT).withReserve(0))) {
            store.write(
                    new Batch().put(kind, new byte[] {1}, new byte[] {1}),
                    new Store.Commit() {
                        @Override
                        public void committed() {}

                        @Override
                        public void failed(Store.Failure failure) {}
                    });
        }
    }
}
