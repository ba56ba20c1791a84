package io.rotamq.replication.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.storage.Backup;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class StoppedReplicaIT {
    @TempDir private Path directory;

    @Test
    void theCopyHasTheWritesThatOnlyTheLogHoldsUpToItsFirstDamage() throws IOException {
        Path behind = directory.resolve("behind");
        Path raft;
        try (TestGroup group = new TestGroup(directory, 0)) {
            String peer = group.peers.getFirst();
            GroupWriter writer = group.writer(peer);
            put(writer, "applied", 1);
            group.replica(peer).backup(behind);
            put(writer, "chunked", 5 << 20);
            put(writer, "last", 1);
            raft = group.files(peer);
        }

        StoppedReplica.Position whole = StoppedReplica.copy(behind, raft, directory.resolve("all"));
        Path log = SegmentFile.list(raft.resolve("current")).getLast().file();
        byte[] bytes = Files.readAllBytes(log);
        bytes[bytes.length / 2] ^= 1; // in the last chunk
        Files.write(log, bytes);
        StoppedReplica.Position cut = StoppedReplica.copy(behind, raft, directory.resolve("cut"));

        assertThat(Backup.isFreshlyRestored(directory.resolve("all"))).isTrue();
        assertThat(keys("all")).containsExactly("applied", "chunked", "last");
        assertThat(keys("cut")).containsExactly("applied");
        assertThat(whole.term()).isPositive();
        assertThat(cut.index()).isLessThan(whole.index());
        assertThat(keys("behind")).containsExactly("applied");
    }

    private static void put(GroupWriter writer, String key, int bytes) {
        Batch batch = new Batch().put(Store.Kind.META, key.getBytes(UTF_8), new byte[bytes]);
        assertThat(TestGroup.write(writer.store(), batch).join()).isEqualTo("committed");
    }

    private List<String> keys(String store) {
        List<String> keys = new ArrayList<>();
        try (RocksDbStore opened =
                RocksDbStore.open(StorageSettings.of(directory.resolve(store), Sync.COMMIT))) {
            opened.forEach(Store.Kind.META, (key, _) -> keys.add(new String(key, UTF_8)));
        }
        return keys;
    }
}
