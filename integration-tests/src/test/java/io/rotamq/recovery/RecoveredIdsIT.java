package io.rotamq.recovery;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.RecoveryCluster;
import io.rotamq.worker.Worker;
import io.rotamq.worker.client.HiveMqConnector;
import io.rotamq.worker.event.StreamPosition;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.store.MemoryStore;
import io.rotamq.worker.store.Transaction;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On three replicas, a job has one id whichever node leads, and no other job ever has it. */
@Tag("full")
class RecoveredIdsIT {
    private static final String[] ALL = {"n1", "n2", "n3"};

    private final List<String> applied = new CopyOnWriteArrayList<>();
    private final List<String> streamIds = new CopyOnWriteArrayList<>();
    private final Gate<Transaction> gate =
            Gate.streamPosition(new MemoryStore())
                    .build((event, _) -> {
                        streamIds.add(StreamPosition.of(event.message()).streamId());
                        applied.add(event.text());
                    });

    @TempDir private Path directory;

    @Test
    void theGateAppliesEachJobOnceThroughARestoreAndARecovery() throws Exception {
        String backup = directory.resolve("backup").toString();
        try (RecoveryCluster cluster = new RecoveryCluster(directory)) {
            cluster.start(ALL);
            Cli.output(
                    "streams", "create", "jobs", "--topic", "jobs/#", "--admin", cluster.url("n1"));
            Cli.output(
                    "streams",
                    "subscribe",
                    "jobs",
                    "pool",
                    "--type",
                    "key_shared",
                    "--admin",
                    cluster.url("n1"));
            run(cluster, "in the backup");
            cluster.awaitReplicated();
            Cli.output("backup", backup, "--admin", cluster.url("n1"));
            run(cluster, "lost");

            cluster.kill(ALL);
            cluster.wipe(ALL);
            cluster.wipeEtcd();
            Cli.output("restore", backup, "--data", cluster.data("n1").toString());
            cluster.start(ALL);
            cluster.awaitReplicated();
            run(cluster, "restored");
            cluster.awaitReplicated();

            cluster.kill(ALL);
            cluster.wipe("n1", "n2");
            Cli.output("cluster", "recover", "--force", "--data", cluster.data("n3").toString());
            cluster.start(ALL);
            cluster.awaitReplicated();
            Cli.output("groups", "seek", "pool", "earliest", "--admin", cluster.url("n1"));
            run(cluster, "recovered");
        }

        assertThat(applied).containsExactly("in the backup", "lost", "restored", "recovered");
        assertThat(streamIds.subList(1, 4))
                .doesNotHaveDuplicates()
                .startsWith(streamIds.getFirst());
    }

    private void run(RecoveryCluster cluster, String job) {
        try (Worker _ =
                        Worker.builder(
                                        HiveMqConnector.to("127.0.0.1", cluster.node("n2").port()),
                                        "worker-" + applied.size())
                                .subscribe("$share/pool/jobs/#")
                                .start(gate);
                RawClient device = RawClient.connect(cluster.node("n1").port())) {
            device.connect(ConnectPacket.v5("device"));
            assertThat(device.publish("jobs/a", job, 1).code()).isZero();
            eventually().untilAsserted(() -> assertThat(applied).contains(job));
        }
    }
}
