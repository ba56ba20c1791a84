package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleState.login;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Writes and reads back streams with cold segments, a cursor with gaps, a paused subscription and a
 * dead letter. Nothing in them expires for a century.
 */
final class SampleStreams {
    private static final List<String> DEVICES = List.of("a", "b", "c", "d", "e", "f");
    private static final int PER_DEVICE = 20;
    private static final int TOTAL = DEVICES.size() * PER_DEVICE;

    /** Of each device: one in a cold segment, and the newest ones. */
    private static final List<Integer> UNACKNOWLEDGED = List.of(3, 19, 20);

    private static final String PADDING = " " + "x".repeat(100);
    private static final String DECLARATIONS =
            """
            create orders --topic=orders/# --partitions=3 --key=topic-level:2 --max-messages=5000
            subscribe orders billing --type=shared --max-attempts=9
            subscribe orders audit --type=key_shared --ack-timeout=5m
            create tasks --topic=tasks/# --client-subscriptions
            subscribe tasks strict --type=exclusive --on-reject=dead_letter --dead-letter-topic=dead/tasks
            """;

    private final CliProcess broker;
    private final Path directory;

    SampleStreams(CliProcess broker, Path directory) {
        this.broker = broker;
        this.directory = directory;
    }

    /** The broker's options for the users file and the cold tier, followed by the given ones. */
    static String[] options(String... more) {
        return Stream.concat(
                        Stream.of(
                                SampleState.USERS,
                                "--set=storage.cold.directory=cold",
                                "--set=storage.cold.segment-size=1KiB",
                                "--set=storage.cold.local-size=1KiB",
                                "--set=storage.cold.local-age=3650d"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    /** Writes a standalone broker's data directory, its backup and their cold tier. */
    static List<String> write(Path directory) throws Exception {
        SampleState.writeUsers(directory);
        Files.createDirectory(directory.resolve("cold"));
        try (CliProcess broker = CliProcess.broker(directory, List.of(), options())) {
            new SampleStreams(broker, directory).fill();
            assertThat(broker.stop()).as("a graceful stop, which saves the cursors").isZero();
        }
        try (CliProcess broker = CliProcess.broker(directory, List.of(), options())) {
            SampleState.backUp(broker, directory.resolve("backup"));
        }
        return List.of("data", "backup", "cold", "users");
    }

    void fill() throws IOException {
        for (String declaration : DECLARATIONS.lines().toList()) {
            streams(declaration);
        }
        json("groups pause audit");
        RawClient publisher = client("stream-publisher");
        for (int number = 1; number <= PER_DEVICE; number++) {
            for (String device : DEVICES) {
                publisher.publish(
                        PublishPacket.of("orders/" + device, number + PADDING)
                                .qos(1, 1)
                                .with(Property.CONTENT_TYPE, "text/plain")
                                .user("k", "v"));
            }
        }
        RawClient billing = consumer("billing", "orders");
        for (int i = 0; i < TOTAL; i++) {
            Received delivery = billing.delivery();
            if (!UNACKNOWLEDGED.contains(number(delivery))) {
                billing.acknowledge(delivery);
            }
        }
        billing.ping().leave();
        RawClient strict = consumer("strict", "tasks");
        publisher.publish("tasks/1", "rejected", 1);
        strict.send(AckPacket.puback(strict.delivery().packetId()).code(0x80));
        await().atMost(Duration.ofSeconds(60))
                .until(() -> streams("show tasks").at("/subscriptions/0/lag").asInt() == 0);
        strict.leave();
        await().atMost(Duration.ofSeconds(60))
                .during(Duration.ofSeconds(3))
                .until(() -> coldSegments() >= DEVICES.size());
    }

    /** Consumes the streams. */
    void assertWhole() throws IOException {
        assertThat(coldSegments()).isGreaterThanOrEqualTo(DEVICES.size());
        assertDefinitions();
        RawClient publisher = client("stream-publisher");
        RawClient billing = consumer("billing", "orders");
        assertThat(byDevice(billing.receive(DEVICES.size() * UNACKNOWLEDGED.size())))
                .hasSameSizeAs(DEVICES)
                .allSatisfy((_, numbers) ->
                        assertThat(numbers).containsExactlyInAnyOrderElementsOf(UNACKNOWLEDGED));
        assertReplay();
        publisher.publish("orders/a", "21" + PADDING, 1);
        assertThat(number(billing.receive())).as("the next, and no repeat").isEqualTo(21);
        assertThat(streams("read tasks-dead").findValuesAsString("payload"))
                .containsExactly("rejected");
        RawClient strict = consumer("strict", "tasks");
        json("groups dead-letters strict --redrive=all");
        assertThat(strict.receive().text()).isEqualTo("rejected");
    }

    private void assertDefinitions() throws IOException {
        await().atMost(Duration.ofSeconds(60))
                .until(() -> streams("show orders").path("offsets").size() == 3);
        JsonNode orders = streams("show orders");
        assertThat(orders.path("messages").asInt()).isEqualTo(TOTAL);
        assertThat(orders.path("key").asString()).isEqualTo("topic-level:2");
        assertThat(orders.at("/retention/max-messages").asInt()).isEqualTo(5000);
        assertThat(orders.path("subscriptions").values())
                .map(each -> fields(each, "share", "type", "paused", "lag"))
                .containsExactlyInAnyOrder("billing shared false 18", "audit key_shared true 120");
        assertThat(orders.findValuesAsString("max-attempts")).contains("9");
        assertThat(orders.findValuesAsString("ack-timeout")).contains("5m");
        JsonNode tasks = streams("show tasks");
        assertThat(tasks.path("client-subscriptions").asBoolean()).isTrue();
        assertThat(fields(tasks.at("/subscriptions/0"), "type", "on-reject", "dead-letter-topic"))
                .isEqualTo("exclusive dead_letter dead/tasks");
    }

    /** The paused subscription has not moved, so it reads both tiers from the start. */
    private void assertReplay() throws IOException {
        RawClient audit = consumer("audit", "orders");
        json("groups resume audit");
        List<Received> all = audit.receive(TOTAL);
        assertThat(byDevice(all))
                .hasSameSizeAs(DEVICES)
                .allSatisfy((_, numbers) ->
                        assertThat(numbers)
                                .isEqualTo(IntStream.rangeClosed(1, PER_DEVICE).boxed().toList()));
        for (Received each : all) {
            assertThat(each.text()).endsWith(PADDING);
            assertThat(each.properties().text(Property.CONTENT_TYPE)).isEqualTo("text/plain");
            assertThat(each.properties().users())
                    .startsWith(new Props.Pair("k", "v"))
                    .contains(new Props.Pair("key", each.topic().substring("orders/".length())));
        }
    }

    private long coldSegments() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("cold"))) {
            return files.filter(file -> file.toString().endsWith(".segment")).count();
        }
    }

    private JsonNode streams(String command) throws IOException {
        return json("streams " + command);
    }

    private JsonNode json(String command) throws IOException {
        return SampleBroker.open(broker).json(command);
    }

    private RawClient client(String clientId) throws IOException {
        return broker.client(login(ConnectPacket.v5(clientId)));
    }

    private RawClient consumer(String share, String stream) throws IOException {
        RawClient client = client(share);
        client.subscribe("$share/" + share + "/" + stream + "/#", 1);
        return client;
    }

    private static String fields(JsonNode object, String... names) {
        return String.join(
                " ", Stream.of(names).map(name -> object.path(name).asString()).toList());
    }

    private static Map<String, List<Integer>> byDevice(List<Received> deliveries) {
        return deliveries.stream()
                .collect(groupingBy(Received::topic, mapping(SampleStreams::number, toList())));
    }

    private static int number(Received delivery) {
        return Integer.parseInt(delivery.text().split(" ", 2)[0]);
    }
}
