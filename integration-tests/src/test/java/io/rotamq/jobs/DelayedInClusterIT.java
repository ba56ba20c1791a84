package io.rotamq.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.server.cli.Cli;
import io.rotamq.streams.StreamNodes;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delayed messages on three replicas, of which the first was standalone. */
@Tag("full")
class DelayedInClusterIT {
    private static final int COUNT = 200;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static RawClient client(StreamNodes nodes, int node, String id) {
        RawClient client = RawClient.connect(nodes.port(node));
        client.connect(ConnectPacket.v5(id));
        return client;
    }

    private static String delayed(StreamNodes nodes, int node, String arguments) {
        return Cli.output(
                ("delayed " + arguments + " --admin " + nodes.adminUrl(node)).split(" ", -1));
    }

    @Test
    void movesIntoAClusterAndOutlivesANode(@TempDir Path directory) throws IOException {
        try (StreamNodes nodes = new StreamNodes(directory)) {
            try (TestBroker alone = nodes.standalone("n0")) {
                alone.v5().publish("$delayed/3600/imported", "old", 1);
            }
            nodes.start();
            try (RawClient subscriber = client(nodes, 1, "subscriber");
                    RawClient publisher = client(nodes, 2, "publisher")) {
                subscriber.subscribe("jobs", 1);
                for (int i = 0; i < COUNT; i++) {
                    assertThat(publisher.publish("$delayed/5/jobs", "" + i, 1).code()).isZero();
                }
                nodes.loseLast();

                Set<String> got = new LinkedHashSet<>();
                while (got.size() < COUNT) {
                    got.add(subscriber.receive().text());
                }
                assertThat(got)
                        .containsExactlyElementsOf(
                                IntStream.range(0, COUNT).mapToObj(Integer::toString).toList());
            }
            await().atMost(PATIENCE).until(() -> delayed(nodes, 0, "list").contains("1 of 1"));
            assertThat(delayed(nodes, 1, "cancel --yes --topic imported")).contains("Cancelled 1 ");
            assertThat(delayed(nodes, 0, "list")).contains("0 of 0");
        }
    }
}
