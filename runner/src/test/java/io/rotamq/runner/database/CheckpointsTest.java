package io.rotamq.runner.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.JobGroup;
import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.position.JobCheckpoints;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Under other keys, a later release would find no checkpoints, and apply jobs again. */
class CheckpointsTest {
    private static final long GENERATION = 5140113629723853123L;
    private static final Job JOB =
            new Job(
                    new byte[0],
                    Map.of("stream-id", "1700", "partition", "3", "offset", "9", "key", "a"),
                    null,
                    0);

    private static Checkpoints of(String type) {
        return new Checkpoints(new JobGroup("db", "$share/db/meters/#", true, type), "second");
    }

    @Test
    void keepsTheStoredKeys(@TempDir Path directory) {
        assertThat(of("failover").place(JOB).position().key())
                .isEqualTo(new DeviceKey("partition:3", GENERATION));
        assertThat(of("key_shared").place(JOB).position().key())
                .isEqualTo(new DeviceKey("a", GENERATION));
        assertThat(JobCheckpoints.key(of("failover").place(JOB).position()))
                .isEqualTo(new DeviceKey("job:" + GENERATION, 9));
        try (JdbcStore store = JdbcStore.open(directory.resolve("store.db"))) {
            of("key_shared").checkKind(JOB, store);
            DeviceKey kind = new DeviceKey("pool:kind", 3066302321646487980L);
            assertThat(store.checkpoint(kind).orElseThrow().next()).isEqualTo(2);
        }
    }
}
