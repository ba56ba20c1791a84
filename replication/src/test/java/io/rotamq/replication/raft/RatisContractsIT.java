package io.rotamq.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.LogContract;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreContract;
import io.rotamq.storage.RocksDbStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/** The contracts on three replicas. Each reopening is on another node, which reads its own copy. */
class RatisContractsIT {
    @AutoClose private static TestGroup group;
    private static int opened;

    private GroupWriter writer;
    private String peer;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        group = new TestGroup(directory, AsStore.reserve());
    }

    private RocksDbStore reopen() {
        boolean first = writer == null;
        peer = group.peers.get((first ? opened : ++opened) % 3);
        group.replica(peer).setFollowersNearlyFull(List.of());
        writer = group.writer(peer);
        if (first) {
            Batch clear = new Batch();
            for (Store.Kind kind : Store.Kind.values()) {
                clear.deleteRange(kind, new byte[0], new byte[] {-1, -1, -1, -1});
            }
            assertThat(TestGroup.write(writer.store(), clear).join()).isEqualTo("committed");
        }
        return writer.store();
    }

    @Nested
    class AsStore extends StoreContract {
        static long reserve() {
            return RESERVE;
        }

        @Override
        protected Store open() {
            return reopen();
        }

        @Override
        protected void close(Store store) {
            writer.close();
        }

        @Override
        protected void turn(Store store) {
            group.elect(peer);
        }

        @Override
        protected void setFreeBytes(Store store, long bytes) {
            group.replica(peer).setFollowersNearlyFull(bytes < RESERVE ? List.of("n1") : List.of());
            await().until(() ->
                    bytes >= RESERVE || store.state() instanceof Store.State.NearlyFull);
        }

        @Override
        protected void breakDisk(Store store) {
            group.writer(peer).close();
        }
    }

    @Nested
    class AsLog extends LogContract {
        @Override
        protected Log open() {
            return reopen().log("orders/0");
        }

        @Override
        protected void close() {
            writer.close();
        }

        @Override
        protected void turn(Log log) {
            group.elect(peer);
        }

        @Override
        protected void breakDisk(Log log) {
            group.writer(peer).close();
        }
    }
}
