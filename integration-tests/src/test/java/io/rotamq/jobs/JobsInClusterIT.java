package io.rotamq.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.server.cli.Cli;
import io.rotamq.streams.StreamNodes;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The jobs of a group whose partitions have their leaders on three nodes. */
@Tag("full")
class JobsInClusterIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static StreamNodes nodes;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        nodes = new StreamNodes(directory);
        nodes.start();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    void anyNodeListsFollowsAndSkipsTheFailingJobsOfAllLeaders() {
        nodes.operator(0)
                .streams("create jobs --topic jobs/# --key topic --partitions 3 --slots 3");
        nodes.operator(1).streams("subscribe jobs g --type key_shared");
        String group = "$share/g/jobs/#";
        groups(
                0,
                "set",
                group,
                "--on-reject=redeliver",
                "--retry-delay=1h",
                "--max-retry-delay=1h");
        try (RawClient worker = RawClient.connect(nodes.port(1))) {
            worker.connect(ConnectPacket.v5(Fresh.id()));
            worker.subscribe(group, 1);
            try (RawClient publisher = RawClient.connect(nodes.port(0))) {
                publisher.connect(ConnectPacket.v5(Fresh.id()));
                IntStream.range(0, 12).forEach(key -> publisher.publish("jobs/k" + key, "job", 1));
            }
            for (int i = 0; i < 12; i++) {
                worker.send(
                        AckPacket.puback(worker.read(PATIENCE).packetId())
                                .code(0x80)
                                .user("rotamq-error", "no database"));
            }
            await().atMost(PATIENCE)
                    .until(() -> groups(2, "jobs", group).at("/counts/failing").asInt() == 12);
        }
        JsonNode jobs = groups(2, "jobs", group, "--state=failing").path("items");
        assertThat(jobs.findValuesAsString("last-error")).hasSize(12).containsOnly("no database");
        assertThat(jobs.findValuesAsString("partition")).containsOnly("0", "1", "2");

        assertThat(groups(1, "jobs", group, "--skip=all").path("skipped").asInt()).isEqualTo(12);

        JsonNode job = groups(0, "job", group, jobs.at("/0/id").asString());
        assertThat(job.path("state").asString()).isEqualTo("dead");
        assertThat(job.at("/history/0/error").asString()).isEqualTo("no database");
        assertThat(groups(2, "dead-letters", group, "--errors").at("/items/0/count").asInt())
                .isEqualTo(12);
    }

    private static JsonNode groups(int node, String... arguments) {
        List<String> words = new ArrayList<>(List.of("groups"));
        words.addAll(List.of(arguments));
        words.addAll(List.of("--json", "--admin", nodes.adminUrl(node)));
        return JsonMapper.shared().readTree(Cli.output(words.toArray(String[]::new)));
    }
}
