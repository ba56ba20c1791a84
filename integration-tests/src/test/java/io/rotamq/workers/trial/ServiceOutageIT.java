package io.rotamq.workers.trial;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.Stream;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.Commands;
import io.rotamq.workers.runner.RunningWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A pool as {@code groups create} makes it, whose runner's command fails while its database is
 * down.
 */
class ServiceOutageIT {
    private static final String ERROR = "could not connect to the database";

    /** Logs each attempt, and fails while the file "down" exists. */
    private static final String COMMAND =
            """
            cd "$0"; job=$(cat)
            echo "$JOB_KEY $job $JOB_ATTEMPT" >>attempts
            if [ -e down ]; then echo "%s" >&2; exit 2; fi
            echo "$JOB_KEY $job $JOB_ID $JOB_TIME $JOB_PUBLISHER $JOB_AFTER_DEAD_LETTER" >>done
            """
                    .formatted(ERROR);

    @TempDir private static Path data;
    @AutoClose private static TrialBrokers standalone;

    @TempDir private Path directory;

    private final String pool = Fresh.topic();
    private TrialBrokers brokers = standalone;

    @BeforeAll
    static void start() {
        standalone = TrialBrokers.standalone(data);
    }

    @Test
    void costsNoJobAndNoOrder() throws IOException {
        create();
        List<String> devices = List.of("a", "b", "c");
        devices.forEach(device -> publish(device, 1, 5));

        try (var _ = workDuringOutage()) {
            awaitAttempt(devices, 12);
            Files.delete(directory.resolve("down"));

            assertDoneInOrder(devices);
        }
    }

    @Tag("full")
    @Test
    void costsNoJobAndNoOrderOnThreeReplicasThatLoseALeader() throws IOException {
        try (TrialBrokers cluster = TrialBrokers.cluster(directory.resolve("nodes"))) {
            brokers = cluster;
            brokers.streams(
                    "create",
                    pool,
                    "--topic",
                    pool + "/#",
                    "--partitions=3",
                    "--slots=3",
                    "--key=topic-level:2");
            create();
            List<String> devices = List.of("a", "b", "c", "d", "e", "f", "g", "h");
            assertThat(devices).map(device -> Stream.partitionOf(device, 3)).contains(0, 1, 2);
            devices.forEach(device -> publish(device, 1, 5));

            try (var _ = workDuringOutage()) {
                awaitAttempt(devices, 12);
                eventually(() ->
                        assertThat(
                                        json(brokers.streams("show", pool, "--json"))
                                                .findValuesAsString("leader"))
                                .contains("n2"));
                brokers.killLastNode();
                Files.delete(directory.resolve("attempts"));
                awaitAttempt(devices, 15);
                Files.delete(directory.resolve("down"));

                assertDoneInOrder(devices);
            }
        }
    }

    @Test
    void aJobThatIsGivenUpHasItsErrorAndKeepsItsIdThroughARedrive() throws IOException {
        create("--max-attempts=2");
        publish("a", 1, 1);

        try (var _ = workDuringOutage()) {
            eventually(() -> assertThat(deadLetters()).hasSize(1));
            assertThat(deadLetters().getFirst().path("detail").asString())
                    .contains("exit status 2", ERROR);
            Files.delete(directory.resolve("down"));
            publish("a", 2, 2);
            eventually(() -> assertThat(lines("done")).hasSize(1));
            Instant redriven = Instant.now();
            groups("dead-letters", pool, "--redrive=all");
            eventually(() -> assertThat(lines("done")).hasSize(2));

            String[] second = lines("done").get(0);
            String[] first = lines("done").get(1);
            String id = second[2].replaceFirst("1$", "0");
            assertThat(second).startsWith("a", "2").endsWith("device-a", id);
            assertThat(first).startsWith("a", "1", id).endsWith("device-a");
            assertThat(Instant.parse(first[3]))
                    .isBefore(Instant.parse(second[3]))
                    .isBefore(redriven);
        }
    }

    @Test
    void onRejectDeadLetterNeedsNoTopic() {
        create();
        groups("set", pool, "--on-reject=dead_letter");
        try (RawClient worker = brokers.broker().client(ConnectPacket.v5("worker-" + pool))) {
            worker.subscribe("$share/" + pool + "/" + pool + "/#", 1);
            publish("a", 1, 1);

            worker.send(
                    AckPacket.puback(worker.delivery().packetId())
                            .code(0x80)
                            .with(Property.REASON_STRING, ERROR));

            eventually(() ->
                    assertThat(deadLetters())
                            .map(letter -> letter.path("detail").asString())
                            .containsExactly(ERROR));
        }
    }

    /** Short delays stand for a long outage: ten attempts take a third of a second. */
    private void create(String... options) {
        groups(
                "create",
                pool,
                pool + "/#",
                "--key=topic-level:2",
                "--retry-delay=10ms",
                "--max-retry-delay=40ms",
                List.of(options));
    }

    private void publish(String device, int first, int last) {
        try (RawClient client = brokers.broker().client(ConnectPacket.v5("device-" + device))) {
            IntStream.rangeClosed(first, last)
                    .forEach(job -> client.publish(pool + "/" + device, Integer.toString(job), 1));
        }
    }

    private RunningWork workDuringOutage() throws IOException {
        Files.createFile(directory.resolve("down"));
        return new RunningWork(
                brokers.broker().port(),
                "$share/" + pool + "/" + pool + "/#",
                "--",
                "sh",
                "-c",
                COMMAND,
                directory);
    }

    private void awaitAttempt(List<String> devices, int attempt) {
        eventually(() ->
                assertThat(lines("attempts"))
                        .filteredOn(
                                line -> line.length == 3 && Integer.parseInt(line[2]) >= attempt)
                        .map(line -> line[0])
                        .containsAll(devices));
        assertThat(lines("attempts"))
                .filteredOn(line -> line.length == 3)
                .map(line -> line[1])
                .containsOnly("1");
    }

    private void assertDoneInOrder(List<String> devices) {
        eventually(() ->
                assertThat(lines("done").stream().map(line -> line[0] + line[1]).distinct())
                        .hasSize(5 * devices.size()));
        for (String device : devices) {
            // An election may repeat a job, but never after its successor.
            assertThat(lines("done"))
                    .filteredOn(line -> line[0].equals(device))
                    .map(line -> line[1])
                    .isSorted();
        }
        assertThat(deadLetters()).isEmpty();
    }

    private List<String[]> lines(String file) {
        Path path = directory.resolve(file);
        return Files.exists(path)
                ? Assertions.linesOf(path).stream()
                        .map(line -> Pattern.compile(" ").split(line))
                        .toList()
                : List.of();
    }

    private List<JsonNode> deadLetters() {
        return List.copyOf(json(groups("dead-letters", pool, "--json")).required("items").values());
    }

    private String groups(Object... arguments) {
        try (Admin admin = brokers.broker().admin()) {
            return Cli.output(
                    Commands.of("groups", Commands.of(arguments), "--admin", admin.url())
                            .toArray(String[]::new));
        }
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }
}
