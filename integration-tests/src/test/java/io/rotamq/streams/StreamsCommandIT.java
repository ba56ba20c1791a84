package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code rotamq streams} and its API against a broker with clients on sockets. */
@Timeout(120)
class StreamsCommandIT {
    private static final String[] ADMINISTERED = {"admin.enabled=true", "admin.port=0"};

    @TempDir static Path directory;
    private static TestBroker broker;
    private static StreamOperator operator;

    @BeforeAll
    static void start() {
        broker = TestBroker.durable(directory.resolve("data"), ADMINISTERED);
        operator = StreamOperator.of(broker.admin());
        operator.streams("create fixed --topic fixed/# --partitions 2");
        operator.streams("subscribe fixed g --dead-letter-topic dead/fixed");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static void awaitShown(String stream, String text) {
        await().atMost(RawClient.PATIENCE)
                .untilAsserted(() -> assertThat(operator.streams("show " + stream)).contains(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"exclusive", "shared", "failover", "key_shared"})
    void anMqtt311ClientConsumesEveryTypeAndEveryQos(String type) {
        operator.streams("create %s --topic %s/# --partitions 3".formatted(type, type));
        operator.streams("subscribe %s g --type %s".formatted(type, type));
        RawClient publisher = broker.v4();
        for (int qos = 0; qos <= 2; qos++) {
            publisher.publish(type + "/a", "q" + qos, qos);
        }
        RawClient worker = broker.v4();
        worker.subscribe("$share/g/" + type + "/#", 1);

        assertThat(worker.receive(3)).extracting(Received::text).containsExactly("q0", "q1", "q2");
        awaitShown(type, "backlog 0");
    }

    @Test
    void showsLagAndBlockedKeysAndSendsDeadLettersBack() {
        operator.streams("create jobs --topic jobs --key user-property:key");
        operator.streams(
                "subscribe jobs g --type key_shared --on-reject dead_letter --dead-letter-topic"
                        + " dead/jobs");
        assertThat(operator.groups("pause g jobs")).contains("paused");
        RawClient worker = broker.v5();
        worker.subscribe("$share/g/jobs", 1);
        RawClient publisher = broker.v5();
        for (String payload : List.of("first", "second")) {
            publisher.publish(PublishPacket.of("jobs", payload).qos(1, 1).user("key", "k7"));
        }
        worker.expectNothingFrom(publisher);
        operator.groups("resume g jobs");
        Received first = worker.delivery();

        assertThat(first.properties().users())
                .extracting(each -> each.name() + "=" + each.value())
                .hasSize(6)
                .startsWith("key=k7", "stream=jobs", "partition=0", "offset=0", "attempt=1")
                .last()
                .asString()
                .startsWith("stream-id=");
        assertThat(operator.streams("show jobs"))
                .contains("backlog 2")
                .containsPattern("k7 +0 +0 +1 +unacknowledged");
        try (Admin admin = broker.admin()) {
            String metric =
                    "rotamq_stream_subscription_%s{filter=\"jobs\",share=\"g\",stream=\"jobs\"}";
            assertThat(admin.metric(metric.formatted("lag"))).isEqualTo(2);
            assertThat(admin.metric(metric.formatted("blocked_keys"))).isEqualTo(1);
            assertThat(admin.metric(metric.formatted("oldest_unacknowledged_seconds")))
                    .isPositive();
        }

        worker.send(AckPacket.puback(first.packetId()).code(0x80));
        assertThat(worker.receive().text()).isEqualTo("second");
        assertThat(operator.streams("read jobs-dead --json")).contains("first", "rejected");
        assertThat(operator.groups("dead-letters g jobs --redrive all")).contains("edriven: 1");
        assertThat(worker.receive().text()).isEqualTo("first");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGroupBecomesDurableUnderTraffic(boolean streamExists) {
        new ConversionUnderTraffic(operator, _ -> broker.port(), "moved-" + streamExists)
                .run(streamExists);
    }

    @Test
    void takesEverydayTimesAndNamesTheZone() throws Exception {
        operator.streams("create timed --topic timed");
        broker.v5().publish("timed", "recent", 1);

        assertThat(operator.attempt("subscribe timed g --start 2020-02-03").text())
                .contains("2020-02-03 is 2020-02-03T00:00:00Z (UTC)", "backlog 1");
        assertThat(operator.streams("read timed --from 1h")).contains("recent");
        assertThat(operator.groups("seek g timed 2020-02-03T09:02+0100"))
                .contains("Moved to 2020-02-03T08:02:00Z", "backlog 1");
        assertThat(operator.attemptOnGroups("seek g timed 5").text()).contains("allows 0 to 1");
        assertThat(operator.attemptOnGroups("seek g timed yesterday").text())
                .contains("yesterday", "allowed");
        assertThat(operator.attemptOnGroups("seek g timed 2999-01-01").text())
                .contains("in the future");
        assertThat(operator.attempt("subscribe timed later --start 2999-01-01").text())
                .contains("2999-01-01T00:00:00Z is in the future");
    }

    @Test
    void readsUpdatesAndDeletes() throws Exception {
        operator.streams(
                "create notes --topic notes/a,b --topic memo --max-age 7d --client-subscriptions");
        RawClient publisher = broker.v5();
        publisher.publish("notes/a,b", "red\033[31m", 1);
        publisher.publish(PublishPacket.of("memo", "").payload(new byte[] {-1}).qos(1, 1));

        assertThat(operator.streams("read notes --limit 1")).contains("red\\u001b").hasLineCount(1);
        assertThat(operator.streams("read notes --from 1"))
                .contains("memo base64:/w==")
                .hasLineCount(1);
        assertThat(operator.streams("update notes --max-messages 1 --discard"))
                .contains("max-age 7d", "client-subscriptions true");
        assertThat(operator.streams("update notes --no-client-subscriptions"))
                .contains("client-subscriptions false");
        awaitShown("notes", ", messages 1");
        assertThat(operator.http("PATCH", "/notes", "{'retention': {'max-age': null}}").text())
                .contains("\"max-age\":\"0s\"");
        operator.streams("delete notes --discard");
        assertThat(operator.streams("list")).contains("fixed").doesNotContain("notes");
        operator.streams("create notes --topic memo");
        assertThat(operator.streams("read notes")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"$queue", "a;b=c", "grüße?%41"})
    void addressesSubscriptionsWithUnusualNames(String share) {
        operator.streams("subscribe fixed " + share + " --filter fixed/+");
        operator.streams("subscribe fixed " + share + " --filter fixed/a");

        assertThat(operator.attempt("unsubscribe fixed " + share).text())
                .contains("give the filter");
        operator.streams("unsubscribe fixed " + share + " --filter fixed/+");
        assertThat(operator.groups("set " + share + " fixed/a --type failover"))
                .contains("failover");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    create x | 2 | topics is required
                    create x/y --topic x | 2 | not a stream name
                    create x --topic a/#/b | 2 | not a topic filter
                    create x --topic $SYS/# | 2 | reserved
                    create x --topic x --partitions 0 | 2 | from 1 to 256
                    create fixed --topic x | 1 | exists already
                    show nothing | 1 | no stream
                    update fixed --topic fixed/a | 2 | would miss messages
                    delete fixed-dead | 1 | holds the dead letters
                    read fixed --partition 2 | 2 | no partition 2
                    subscribe fixed a/b | 2 | one topic level
                    subscribe fixed x --type fast | 2 | key_shared
                    subscribe fixed x --dead-letter-topic fixed/dead | 2 | dead-letter loop
                    subscribe fixed-dead x --dead-letter-topic fixed/a | 2 | dead-letter loop
                    unsubscribe fixed .. | 2 | not a name
                    """)
    void refusesABadCommandAndChangesNothing(String command, int status, String cause) {
        String before = operator.streams("show fixed");
        StreamOperator.Answer answer = operator.attempt(command);

        assertThat(answer.text()).contains(cause);
        assertThat(answer.status()).isEqualTo(status);
        assertThat(operator.streams("show fixed")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    PATCH | /fixed | {'partitions': 3} | 409 | cannot be changed
                    PATCH | /fixed | {'partitons': 2} | 400 | partitions
                    PATCH | /fixed | {'topics': [[1]]} | 400 | wrong form
                    PATCH | /fixed | {'subscriptions': [{'share': 's'}]} | 400 | filter is required
                    PATCH | /fixed | { | 400 | not valid JSON
                    PUT | /fixed | {} | 405 | PATCH
                    GET | /fixed/messages?limit | "" | 400 | limit
                    GET | /fixed/subscriptions/nobody | "" | 404 | no durable group
                    """)
    void refusesABadRequest(String method, String path, String body, int status, String cause)
            throws Exception {
        StreamOperator.Answer answer = operator.http(method, path, body);

        assertThat(answer.text()).contains(cause);
        assertThat(answer.status()).isEqualTo(status);
    }

    @Test
    void aMessageThatIsTooLargeWaitsForAWorkerThatTakesIt() {
        operator.streams("create large --topic large");
        operator.streams("subscribe large g --max-retry-delay 100ms");
        RawClient small =
                broker.client(ConnectPacket.v5("small").with(Property.MAXIMUM_PACKET_SIZE, 200));
        small.subscribe("$share/g/large", 1);
        broker.v5().publish("large", "x".repeat(500_000), 1);
        broker.v5().publish("large", "fits", 1);
        assertThat(small.receive().text()).isEqualTo("fits");

        RawClient other = broker.v5();
        other.subscribe("$share/g/large", 1);

        assertThat(other.receive().payload()).hasSize(500_000);
    }

    @Test
    void aBackupHoldsMessagesAndCursors() {
        String backup = directory.resolve("backup").toString();
        Path restored = directory.resolve("restored");
        operator.streams("create saved --topic saved");
        List.of("0", "1", "2").forEach(each -> broker.v5().publish("saved", each, 1));
        operator.streams("subscribe saved g");
        operator.groups("seek g saved 1 --yes");
        assertThat(StreamOperator.rotamq("backup", backup, "--admin", operator.url()).status())
                .isZero();

        assertThat(StreamOperator.rotamq("store", "inspect", "--store", backup).text())
                .containsPattern("saved +1 +3 .*\\$share/g/saved");
        assertThat(StreamOperator.rotamq("restore", backup, "--data", restored.toString()).status())
                .isZero();
        try (TestBroker copy = TestBroker.durable(restored)) {
            RawClient worker = copy.v5();
            worker.subscribe("$share/g/saved", 1);
            assertThat(worker.receive(2)).extracting(Received::text).containsExactly("1", "2");
        }
    }
}
