package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checks of {@code rotamq apply} on three replicas. */
class ApplyInClusterIT {
    private static final String FILE =
            """
            groups:
              - {name: pool, filter: jobs/#, stream: jobs, type: shared}
              - {name: mail, filter: mail/#, key: %s}
            streams:
              - {name: jobs, topics: [jobs/#], key: topic, partitions: 4, %s}
            """;

    @TempDir private Path directory;

    private Cli apply(TestCluster cluster, String node, String text, String flag)
            throws IOException {
        Path file = Files.writeString(directory.resolve("groups.yaml"), text);
        return Cli.run(
                "apply", file.toString(), flag, "--admin=" + cluster.node(node).admin().url());
    }

    @Test
    void anyNodeCountsTheJobsOfAllPartitionsAndKnowsTheLimitsOfTheCluster() throws IOException {
        try (TestCluster cluster =
                new TestCluster(directory, "cluster.replicas=3", "cluster.replication.slots=2")) {
            cluster.start("n1", "n2", "n3");
            cluster.awaitSettled();
            assertThat(apply(cluster, "n1", FILE.formatted("topic", "slots: 2"), "--prune").out())
                    .endsWith("Made 3 changes.\n");
            try (RawClient device = cluster.node("n1").v5()) {
                for (int i = 0; i < 50; i++) {
                    device.publish("jobs/" + i, "job", 1);
                }
                device.publish("mail/1", "job", 1);
            }

            assertThat(apply(cluster, "n2", FILE.formatted("topic", "slots: 3"), "--dry-run").err())
                    .contains("groups.yaml:5:", "more than the cluster's 2");
            assertThat(
                            apply(
                                            cluster,
                                            "n2",
                                            FILE.formatted("topic", "max-bytes: 1KiB"),
                                            "--dry-run")
                                    .err())
                    .containsPattern("would remove about [0-9]+ unfinished jobs");
            String next = FILE.formatted("client-id", "max-messages: 10");
            assertThat(apply(cluster, "n3", next, "--prune").err())
                    .contains("would remove 40 unfinished jobs of group pool");

            assertThat(apply(cluster, "n3", next, "--discard").out()).endsWith("Made 2 changes.\n");
            assertThat(apply(cluster, "n1", next, "--prune").out())
                    .isEqualTo("Nothing to change.\n");
        }
    }
}
