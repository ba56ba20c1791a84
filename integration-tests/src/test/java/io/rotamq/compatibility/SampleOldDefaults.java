package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleBroker.await;
import static io.rotamq.compatibility.SampleState.persistent;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What a broker of 1.2.0 holds if its user has changed no default. Later releases refuse some of
 * this input, so only that release can write it, through {@link #main}.
 */
final class SampleOldDefaults {
    /** Beyond the times after which 1.2.0 trimmed queues and removed dead letters. */
    static final Duration LONG_AFTER = Duration.ofDays(20);

    private static final String CONFIGURATION =
            """
            security:
              users-file: users
            streams:
              - name: filed
                topics: [filed/#]
                subscriptions:
                  - {share: filed, filter: filed/#}
            """;
    private static final String DECLARATIONS =
            """
            groups create pool pool/#
            groups create failing failing/# --max-attempts=1
            streams create keyed --topic=keyed/# --key=topic
            streams subscribe keyed keyed
            streams create limited --topic=limited/# --max-messages=100
            groups create limited limited/#
            groups create once once/# --deduplicate=json:id
            acl add # --force --user=plant:jürgen
            acl add pool/# --user=reader --action=subscribe
            """;
    private static final List<String> GROUPS = List.of("pool", "filed", "keyed", "limited");
    private static final String TAB = "odd/a\tb";
    private static final int QUEUED = 3_000;
    private static final int JOBS = 20;
    private static final int LETTERS = 5;

    private final SampleBroker broker;
    private final RawClient publisher;

    private SampleOldDefaults(CliProcess process) throws IOException {
        this.broker = SampleBroker.open(process);
        this.publisher = broker.client("publisher");
    }

    /**
     * Records the data directory of a broker that is stopped in order.
     *
     * @param arguments the archive to write, and an empty directory
     */
    public static void main(String... arguments) throws Exception {
        Path directory = Path.of(arguments[1]).toAbsolutePath();
        SampleState.writeUsers(directory);
        Cli.output("passwd", directory.resolve("users").toString(), "reader");
        Files.writeString(directory.resolve("rotamq.yaml"), CONFIGURATION);
        try (CliProcess process = start(directory, List.of())) {
            new SampleOldDefaults(process).fill();
            assertThat(process.stop()).isZero();
        }
        RecordingClock.save(directory);
        List<String> files = List.of("rotamq.yaml", "users", "data", RecordingClock.FILE);
        Archives.pack(directory, files, Path.of(arguments[0]));
    }

    static CliProcess start(Path directory, List<String> wrapper) throws IOException {
        return CliProcess.broker(directory, wrapper, "--config=rotamq.yaml", "--data=data");
    }

    private void fill() throws IOException {
        DECLARATIONS.lines().forEach(broker::json);
        offline(persistent("away"), "away/#", 1);
        offline(persistent("odd"), "odd/#", 1);
        offline(persistent("at-most-once"), "$share/pool/pool/#", 0);
        offline(reader(), "$share/pool/pool/#", 1);
        ConnectPacket forADay = SampleState.login(ConnectPacket.v5("plain").lasting(24 * 3_600));
        offline(forADay, "$share/plain/plain/#", 1);
        publish("away/a", QUEUED);
        GROUPS.forEach(group -> publish(group + "/a", JOBS));
        publish("plain/a", JOBS);
        for (String number : numbers(JOBS)) {
            publisher.publish(PublishPacket.of("retained/" + number, number).qos(1, 1).retain());
        }
        publisher.publish(PublishPacket.of(TAB, "tab").qos(1, 1).retain());

        RawClient worker = broker.worker("failing");
        for (String number : numbers(LETTERS)) {
            publisher.publish("failing/a", number, 1);
            SampleJobs.reject(worker, "retry", "error");
        }
        await().untilAsserted(() -> assertThat(broker.deadLetters("failing")).hasSize(LETTERS));
        worker.leave();
        publisher.leave();
    }

    /** Holds until the session of the group's only worker expires, after a day. */
    static void assertPlainBacklog(CliProcess process) throws IOException {
        new SampleOldDefaults(process).assertBacklog("plain");
    }

    /** Consumes the other state. */
    static void assertWhole(CliProcess process) throws IOException {
        SampleOldDefaults sample = new SampleOldDefaults(process);
        sample.assertSessions();
        sample.assertRetained();
        sample.assertBacklogs();
        sample.assertDeadLetters();
    }

    private void assertSessions() throws IOException {
        RawClient away = broker.process().client(persistent("away"));
        assertThat(away.receive(QUEUED)).map(Received::text).isEqualTo(numbers(QUEUED));
        assertThat(broker.process().client(persistent("odd")).receive().topic()).isEqualTo(TAB);
    }

    private void assertRetained() throws IOException {
        assertThat(broker.subscriber("late", "retained/#").receive(JOBS))
                .map(Received::text)
                .containsExactlyInAnyOrderElementsOf(numbers(JOBS));
        assertThat(broker.json("retained list").findValuesAsString("topic")).contains(TAB);
    }

    private void assertBacklogs() throws IOException {
        // The stored subscriptions of these two could finish jobs in 1.2.0.
        broker.process().client(persistent("at-most-once"));
        broker.process().client(reader());
        for (String group : GROUPS) {
            assertBacklog(group);
        }
    }

    private void assertBacklog(String group) throws IOException {
        assertThat(broker.worker(group).receive(JOBS))
                .as(group)
                .map(Received::text)
                .containsExactlyInAnyOrderElementsOf(numbers(JOBS));
    }

    private void assertDeadLetters() throws IOException {
        assertThat(broker.deadLetters("failing")).hasSize(LETTERS);
        broker.json("groups dead-letters failing --redrive=all");
        assertThat(broker.worker("failing").receive(LETTERS))
                .map(Received::text)
                .isEqualTo(numbers(LETTERS));
    }

    private static ConnectPacket reader() {
        return ConnectPacket.v5("reader")
                .lasting(SampleState.CENTURY)
                .credentials("reader", Cli.PASSWORD);
    }

    private void offline(ConnectPacket connect, String filter, int qos) throws IOException {
        RawClient client = broker.process().client(connect);
        client.subscribe(filter, qos);
        client.leave();
    }

    private void publish(String topic, int count) {
        for (String number : numbers(count)) {
            assertThat(publisher.publish(topic, number, 1).code()).as(topic).isZero();
        }
    }

    private static List<String> numbers(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(String::valueOf).toList();
    }
}
