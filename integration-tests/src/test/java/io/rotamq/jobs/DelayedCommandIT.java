package io.rotamq.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WillMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code $delayed} and {@code rotamq delayed}, on a broker without a setting for them. */
class DelayedCommandIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @AutoClose private static TestBroker broker;
    @AutoClose private static Admin admin;

    private final String topic = Fresh.topic();

    @BeforeAll
    static void start(@TempDir Path data) {
        broker = administered(data);
        admin = broker.admin();
    }

    private static TestBroker administered(Path data, String... settings) {
        return TestBroker.durable(
                data,
                Stream.concat(Stream.of("admin.enabled=true", "admin.port=0"), Stream.of(settings))
                        .toArray(String[]::new));
    }

    private static Cli rotamq(Admin at, String line) {
        return Cli.run((line + " --admin " + at.url()).split(" ", -1));
    }

    private static JsonNode json(Admin at, String line) {
        return JsonMapper.shared().readTree(rotamq(at, line + " --json").out());
    }

    private List<String> listed(String field) {
        return json(admin, "delayed list --limit 5000 --topic " + topic + "/#")
                .findValuesAsString(field);
    }

    private static void publishNumbered(RawClient client, String topic, int count) {
        for (int from = 0; from < count; from += 20) {
            int[] ids = IntStream.rangeClosed(from + 1, Math.min(from + 20, count)).toArray();
            for (int id : ids) {
                client.send(PublishPacket.of(topic, "" + id).qos(1, id));
            }
            for (int id : ids) {
                assertThat(client.expect(Type.PUBACK, id).code()).isZero();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"3,1", "4,0", "4,1", "4,2", "5,0", "5,1", "5,2"})
    void delaysForAnyVersionAndQos(int level, int qos) {
        RawClient subscriber = broker.v5();
        subscriber.subscribe(topic, 2);

        broker.client(level).publish("$delayed/0/" + topic, "job", qos);

        Received got = subscriber.receive();
        assertThat(List.of(got.topic(), got.text(), got.qos())).containsExactly(topic, "job", qos);
    }

    @Test
    void keepsPropertiesAndRetainsFromTheReleaseOn() {
        RawClient subscriber = broker.v5();
        subscriber.subscribe(topic, 1);
        long began = System.nanoTime();
        RawClient publisher = broker.v5();
        publisher.publish(
                PublishPacket.of("$delayed/600/" + topic + "/far", "x").qos(1, 1).retain());
        publisher.publish(
                PublishPacket.of("$delayed/1/" + topic, "job")
                        .qos(1, 2)
                        .retain()
                        .user("order", "7")
                        .with(Property.CONTENT_TYPE, "text/plain"));

        Received got = subscriber.receive();
        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .isGreaterThan(Duration.ofSeconds(1));
        assertThat(got.properties().users()).singleElement().asString().contains("order", "7");
        assertThat(got.properties().text(Property.CONTENT_TYPE)).isEqualTo("text/plain");
        await().untilAsserted(() ->
                assertThat(json(admin, "retained list " + topic + "/#").findValuesAsString("topic"))
                        .containsExactly(topic));
        assertThat(json(admin, "retained list $delayed/#").path("items")).isEmpty();
    }

    @Test
    void delaysHttpPublishesAndWills() {
        String request = "{\"topic\": \"$delayed/%s/%s/http\", \"qos\": 1, \"payload\": \"a\"}";
        assertThat(admin.publish(request.formatted(600, topic)).status()).isEqualTo(200);
        Admin.Answer malformed = admin.publish(request.formatted("10m", topic));
        assertThat(malformed.status()).isEqualTo(400);
        assertThat(malformed.text()).contains("$delayed/SECONDS/TOPIC");

        WillMessage will = WillMessage.of("$delayed/900/" + topic + "/will", "gone").qos(1);
        broker.client(ConnectPacket.v5(topic).will(will)).reset();

        await().atMost(PATIENCE).until(() -> listed("publisher").equals(List.of("$http", topic)));
    }

    @Test
    void listsInPagesAndCancelsByIdOrFilter() {
        RawClient publisher = broker.v5();
        publishNumbered(publisher, "$delayed/900/" + topic + "/many", 1_100);
        publisher.publish("$delayed/600/" + topic + "/one", "red \u001b[31m", 1);
        List<String> ids = listed("id");
        assertThat(ids).hasSize(1_101).doesNotHaveDuplicates();
        assertThat(rotamq(admin, "delayed list --limit 2 --topic " + topic + "/#").out())
                .containsSubsequence(ids.getFirst(), "/one", "red", "/many", "2 of ")
                .doesNotContain("\u001b");

        assertThat(rotamq(admin, "delayed cancel " + ids.get(1)).out()).contains("Cancelled 1 ");
        Cli partly = rotamq(admin, "delayed cancel " + ids.get(1) + " " + ids.get(2));
        assertThat(partly.status()).isOne();
        assertThat(partly.err()).contains("no delayed message " + ids.get(1), "cancelled 1 of 2");
        assertThat(rotamq(admin, "streams delete rotamq-delayed").err()).contains("cancel --all");
        assertThat(rotamq(admin, "delayed cancel --yes --topic " + topic + "/many").out())
                .contains("Cancelled 1098 ");
        assertThat(listed("id")).containsExactly(ids.getFirst());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cancel | give ids, --topic or --all",
                "cancel --all --topic a | give ids, --topic or --all",
                "cancel 42 | an id from the list",
                "cancel --topic a/#/b | filter",
                "list --topic $delayed/# | after $delayed/SECONDS/",
                "list --limit 0 | at least 1"
            })
    void namesWhatIsWrongWithACommand(String arguments, String cause) {
        Cli answer = rotamq(admin, "delayed " + arguments);

        assertThat(answer.status()).isNotZero();
        assertThat(answer.err()).contains(cause);
    }

    @Test
    void explainsAndTracesADelay() {
        RawClient subscriber = broker.v5();
        subscriber.subscribe(topic, 1);
        assertThat(rotamq(admin, "explain --topic $delayed/60/" + topic).out())
                .contains("stored for 60 s", "matches 1 subscriber");
        assertThat(rotamq(admin, "explain --topic $delayed/1m/" + topic).out())
                .contains("would be refused", "$delayed/SECONDS/TOPIC");

        String trace = json(admin, "trace --detach --filter " + topic).path("id").asString();
        RawClient publisher = broker.v5();
        publisher.publish("$delayed/600/" + topic, "never", 1);
        rotamq(admin, "delayed cancel --yes --topic " + topic);
        publisher.publish("$delayed/0/" + topic, "job", 1);
        subscriber.receive();
        rotamq(admin, "trace stop " + trace);

        assertThat(rotamq(admin, "trace show " + trace).out())
                .containsSubsequence("due in 600 s", "was cancelled", "released to", "published");
    }

    @Test
    void refusesWhatItCannotDelay(@TempDir Path data) {
        try (TestBroker full = TestBroker.durable(data, "delayed.max-messages=1");
                TestBroker volatileOnly = TestBroker.start()) {
            assertThat(full.v5().publish("$delayed/600/a", "kept", 1).code()).isZero();
            assertThat(full.v5().publish("$delayed/600/a", "refused", 1).code()).isEqualTo(0x97);
            full.v4().send(PublishPacket.of("$delayed/600/a", "refused").qos(1, 1)).expectClosed();
            full.v4().publish("$delayed/600/a", "dropped", 0);
            full.awaitDropped(DropReason.STREAM_LIMIT, 3);
            full.v4()
                    .send(PublishPacket.of("$delayed/later/a", "malformed").qos(1, 1))
                    .expectClosed();
            full.awaitDropped(DropReason.NOT_DELAYED, 1);

            Received answer = volatileOnly.v5().publish("$delayed/600/a", "refused", 1);
            assertThat(answer.code()).isEqualTo(0x83);
            assertThat(answer.properties().text(Property.REASON_STRING))
                    .contains("storage.enabled");
        }
    }

    @Test
    void isInABackup(@TempDir Path directory) {
        broker.v5().publish("$delayed/600/" + topic + "/a", "job", 1);
        admin.backup(directory.resolve("backup"));
        Path data = directory.resolve("restored");
        Cli.output("restore", directory.resolve("backup").toString(), "--data", data.toString());

        try (TestBroker restored = administered(data);
                Admin at = restored.admin()) {
            assertThat(json(at, "delayed list --topic " + topic + "/a").findValuesAsString("id"))
                    .isEqualTo(listed("id"))
                    .hasSize(1);
            await().atMost(PATIENCE).until(() -> at.metric("rotamq_delayed_messages") >= 1);
        }
    }

    @Test
    void keepsTheWillsThatAnOrderlyStopPublishes(@TempDir Path data) {
        try (TestBroker first = administered(data)) {
            first.client(ConnectPacket.v5("device").will(WillMessage.of("$delayed/600/w", "gone")));
            first.stop();
        }

        try (TestBroker second = administered(data);
                Admin at = second.admin()) {
            assertThat(json(at, "delayed list").findValuesAsString("topic")).containsExactly("w");
        }
    }

    @Test
    void anOrderlyRestartDuringReleasesRepeatsNone(@TempDir Path data) {
        ConnectPacket reader = ConnectPacket.v5("reader").lasting(3_600);
        try (TestBroker first = administered(data, "delayed.release-rate=300")) {
            RawClient subscriber = first.client(reader);
            subscriber.subscribe("jobs", 1);
            subscriber.leave();
            publishNumbered(first.v5(), "$delayed/0/jobs", 600);
            await().atMost(PATIENCE).until(() -> first.counted(Counter.DELAYED_RELEASED) > 0);
        }

        try (TestBroker second = administered(data)) {
            assertThat(second.client(reader).receive(600))
                    .map(Received::text)
                    .isEqualTo(IntStream.rangeClosed(1, 600).mapToObj(Integer::toString).toList());
        }
    }
}
