package io.rotamq.backup;

import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.worker.Worker;
import io.rotamq.worker.client.HiveMqConnector;
import io.rotamq.worker.event.StreamPosition;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.store.MemoryStore;
import io.rotamq.worker.store.Transaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker's database outlives the broker's restores, and tells every job from every other. */
class RestoredIdsIT {
    private final List<String> applied = new CopyOnWriteArrayList<>();
    private final List<StreamPosition> positions = new CopyOnWriteArrayList<>();
    private final Gate<Transaction> gate =
            Gate.streamPosition(new MemoryStore())
                    .build((event, _) -> {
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
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newJobsHaveNewIdsAfterASnapshotIsPutBack(boolean whileRunning) throws IOException {
        try (ApiBroker original = start("data")) {
            Cli.output("groups", "create", "pool", "jobs/#", "--admin", original.url());
            original.client("device").publish("jobs/a", "in the snapshot", 1);
            if (whileRunning) {
                copy("data", "snapshot");
            }
        }
        if (!whileRunning) {
            copy("data", "snapshot");
        }
        try (ApiBroker original = start("data")) {
            run(original, "lost");
        }

        for (String time : List.of("first", "second")) {
            DurableFiles.delete(directory.resolve("data"));
            copy("snapshot", "data");
            try (ApiBroker putBack = start("data")) {
                run(putBack, time);
            }
        }

        assertThat(applied).containsExactly("in the snapshot", "lost", "first", "second");
        assertThat(positions)
                .doesNotHaveDuplicates()
                .map(StreamPosition::offset)
                .containsExactly(0L, 1L, 1L, 1L);
    }

    private void copy(String from, String to) throws IOException {
        Path source = directory.resolve(from);
        for (Path file : DurableFiles.walk(source).stream().sorted().toList()) {
            Files.copy(file, directory.resolve(to).resolve(source.relativize(file)));
        }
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
