package io.rotamq.backup;

import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.worker.Worker;
import io.rotamq.worker.client.HiveMqConnector;
import io.rotamq.worker.event.StreamPosition;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.store.MemoryStore;
import io.rotamq.worker.store.Transaction;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A worker's database outlives the broker's restores, and tells every job from every other. */
class RestoredIdsIT {
    private final List<String> applied = new CopyOnWriteArrayList<>();
    private final List<StreamPosition> positions = new CopyOnWriteArrayList<>();
    private final Gate<Transaction> gate =
            Gate.streamPosition(new MemoryStore())
                    .build(
                            (event, _) -> {
                                positions.add(StreamPosition.of(event.message()));
                                applied.add(event.text());
                            });

    @TempDir Path directory;

    @Test
    void theGateAppliesEachJobOnceThroughTwoRestoresOfOneBackupAndARestart() {
        Path backup = directory.resolve("backup");
        try (ApiBroker original = start("original")) {
            Cli.output(
                    "groups",
                    "create",
                    "pool",
                    "jobs/#",
                    "--key",
                    "topic",
                    "--admin",
                    original.url());
            original.client("device").publish("jobs/a", "in the backup", 1);
            Cli.output("backup", backup.toString(), "--admin", original.url());
            run(original, "lost");
        }

        for (String copy : List.of("first", "second")) {
            Cli.output("restore", backup.toString(), "--data", directory.resolve(copy).toString());
            try (ApiBroker restored = start(copy)) {
                run(restored, "after the " + copy);
            }
        }
        try (ApiBroker restarted = start("second")) {
            run(restarted, "after a restart");
        }

        assertThat(applied)
                .containsExactly(
                        "in the backup",
                        "lost",
                        "after the first",
                        "after the second",
                        "after a restart");
        assertThat(positions)
                .doesNotHaveDuplicates()
                .map(StreamPosition::offset)
                .containsExactly(0L, 1L, 1L, 1L, 2L);
        assertThat(positions.get(4).streamId()).isEqualTo(positions.get(3).streamId());
    }

    private ApiBroker start(String data) {
        return new ApiBroker("storage.enabled=true", "node.data=" + directory.resolve(data));
    }

    private void run(ApiBroker api, String job) {
        api.client("device").publish("jobs/a", job, 1);
        try (Worker _ =
                Worker.builder(HiveMqConnector.to("127.0.0.1", api.port("mqtt")), "worker")
                        .subscribe("$share/pool/jobs/#")
                        .start(gate)) {
            eventually(() -> assertThat(applied).contains(job));
        }
    }
}
