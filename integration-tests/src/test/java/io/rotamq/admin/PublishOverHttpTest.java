package io.rotamq.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code POST /publish}, and what subscribers get. */
@Timeout(120)
class PublishOverHttpTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private TestBroker broker;
    private Admin admin;

    @BeforeEach
    void start() {
        broker =
                TestBroker.administered(
                        "limits.max-packet-size=1KiB",
                        "limits.max-connect-size=1KiB",
                        "sharing.backlog.high-water=2",
                        "sharing.backlog.slow-limit=5m");
        admin = broker.admin();
    }

    @AfterEach
    void stop() {
        admin.close();
        broker.close();
    }

    private void accepted(String json, boolean matched) {
        Admin.Answer answer = admin.publish(json);
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        assertThat(answer.text())
                .isEqualTo("{\"accepted\":true,\"matched\":" + matched + ",\"jobs\":[]}");
    }

    @Test
    void subscribersGetTheMessageWithAllThatItSays() {
        try (RawClient subscriber = broker.v5()) {
            subscriber.subscribe("a/#", 2);
            accepted(
                    """
                    {"topic": "a/b", "payload": "gr\\u00fc\\u00df dich", "qos": 2, "properties": {
                      "message-expiry": 3600, "payload-format": "text",
                      "content-type": "text/plain", "response-topic": "c/d",
                      "correlation-data-base64": "AAEC",
                      "user-properties": [["k", "1"], ["k", "2"], ["", ""]]}}
                    """,
                    true);
            Received got = subscriber.receive();
            assertThat(got.topic()).isEqualTo("a/b");
            assertThat(got.text()).isEqualTo("grüß dich");
            assertThat(got.qos()).isEqualTo(2);
            assertThat(got.retain()).isFalse();
            Props properties = got.properties();
            assertThat(properties.number(Property.MESSAGE_EXPIRY)).isBetween(3_000L, 3_600L);
            assertThat(properties.number(Property.PAYLOAD_FORMAT)).isEqualTo(1);
            assertThat(properties.text(Property.CONTENT_TYPE)).isEqualTo("text/plain");
            assertThat(properties.text(Property.RESPONSE_TOPIC)).isEqualTo("c/d");
            assertThat(properties.binary(Property.CORRELATION_DATA)).containsExactly(0, 1, 2);
            assertThat(properties.users())
                    .containsExactly(
                            new Props.Pair("k", "1"),
                            new Props.Pair("k", "2"),
                            new Props.Pair("", ""));
        }
    }

    @Test
    void bytesComeAsBase64AndNothingAtAllIsAMessageToo() {
        try (RawClient subscriber = broker.v5()) {
            subscriber.subscribe("t", 1);
            accepted("{\"topic\":\"t\",\"payload-base64\":\"/wCA\"}", true);
            accepted("{\"topic\":\"t\",\"qos\":0}", true);
            Received first = subscriber.receive();
            assertThat(first.payload()).containsExactly(0xFF, 0, 0x80);
            assertThat(first.qos()).as("unless it says otherwise").isEqualTo(1);
            Received second = subscriber.receive();
            assertThat(second.payload()).isEmpty();
            assertThat(second.qos()).isZero();
        }
    }

    @Test
    void retainedMessagesAreKeptForLaterSubscribers() {
        accepted("{\"topic\":\"t\",\"payload\":\"kept\",\"retain\":true}", false);
        try (RawClient subscriber = broker.v5()) {
            subscriber.subscribe("t", 1);
            Received got = subscriber.receive();
            assertThat(got.text()).isEqualTo("kept");
            assertThat(got.retain()).isTrue();
        }
    }

    @Test
    void messagesOfOneTopicStayInOrder() {
        try (RawClient subscriber = broker.v5()) {
            subscriber.subscribe("#", 1);
            for (int i = 0; i < 20; i++) {
                accepted("{\"topic\":\"t\",\"payload\":\"" + i + "\"}", true);
            }
            for (int i = 0; i < 20; i++) {
                assertThat(subscriber.receive().text()).isEqualTo(String.valueOf(i));
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    {}                                                  | topic: is missing; allowed: text
                    {"topic":""}                                        | topic: "
                    {"topic":"a/+"}                                     | topic: "a/+"; allowed: text of 1 to 65535 bytes
                    {"topic":7}                                         | topic: 7; allowed: text
                    {"topic":"t","qso":1}                               | qso: there is no such key; allowed: topic, payload, payload-base64, qos
                    {"topic":"t","qos":3}                               | qos: 3; allowed: a whole number from 0 to 2
                    {"topic":"t","qos":"x"}                             | qos: "x"; allowed: a whole number from 0 to 2
                    {"topic":"t","qos":1.5}                             | qos: 1.5; allowed: a whole number
                    {"topic":"t","retain":2}                            | retain: 2; allowed: true or false
                    {"topic":"t","payload":{"a":1}}                     | payload: {"a":1}; allowed: text; for other bytes
                    {"topic":"t","payload":"\\ud800"}                   | payload:
                    {"topic":"t","payload":"","payload-base64":""}      | payload-base64: there is a payload too; allowed: one of them
                    {"topic":"t","payload-base64":"%"}                  | payload-base64: "%"; allowed: bytes in base64
                    {"topic":"t","properties":[]}                       | properties: []; allowed: a JSON object
                    {"topic":"t","properties":{"topic-alias":1}}        | properties.topic-alias: there is no such key; allowed: message-expiry
                    {"topic":"t","properties":{"message-expiry":-1}}    | properties.message-expiry: -1; allowed: a whole number from 0 to 4294967295
                    {"topic":"t","properties":{"payload-format":1}}     | properties.payload-format: 1; allowed: "text"
                    {"topic":"t","payload-base64":"/w==","properties":{"payload-format":"text"}} | properties.payload-format: "text"; allowed: "bytes"
                    {"topic":"t","properties":{"content-type":"\\u0000"}} | properties.content-type:
                    {"topic":"t","properties":{"response-topic":"#"}}   | properties.response-topic: "#"; allowed:
                    {"topic":"t","properties":{"user-properties":"a=b"}}     | properties.user-properties: "a=b"; allowed: a list of pairs
                    {"topic":"t","properties":{"user-properties":[["a"]]}}   | properties.user-properties: ["a"]; allowed: a list of pairs
                    []                                                  | the body is not a JSON object
                    {"topic":"t"                                        | the body is not valid JSON
                    """)
    void saysWhatIsWrongAndWhatIsAllowed(String json, String problem) {
        Admin.Answer answer = admin.publish(json);
        assertThat(answer.status()).as(answer.text()).isEqualTo(400);
        assertThat(answer.text().replace("\\\"", "\"")).contains(problem);
    }

    @Test
    void topicsOfTheBrokerAreForbidden() {
        Admin.Answer answer = admin.publish("{\"topic\":\"$SYS/x\"}");
        assertThat(answer.status()).isEqualTo(403);
        assertThat(answer.text()).contains("topics of the broker");
    }

    @Test
    void whatIsTooLargeIsRefused() {
        String message = "{\"topic\":\"t\",\"payload\":\"%s\"}";
        Admin.Answer large = admin.publish(message.formatted("x".repeat(1_024)));
        assertThat(large.status()).isEqualTo(413);
        assertThat(large.text()).contains("limits.max-packet-size", "allowed: 1024");
        accepted(message.formatted("x".repeat(990)), false);
    }

    @Test
    void aBodyThatIsTooLargeIsRefusedBeforeItIsRead() throws Exception {
        HttpRequest.Builder request = request().POST(BodyPublishers.ofString(" ".repeat(70_000)));
        assertThat(status(request)).isEqualTo(413);
    }

    @Test
    void onlyAnOperatorMayPublish() throws Exception {
        String json = "{\"topic\":\"t\"}";
        assertThat(status(request().POST(BodyPublishers.ofString(json)))).isEqualTo(200);
        assertThat(
                        status(
                                request()
                                        .header("Origin", "http://elsewhere.example")
                                        .POST(BodyPublishers.ofString(json))))
                .isEqualTo(403);
        assertThat(
                        status(
                                request()
                                        .setHeader("Content-Type", "text/plain")
                                        .POST(BodyPublishers.ofString(json))))
                .isEqualTo(415);
        assertThat(status(request().GET())).isEqualTo(405);
    }

    private HttpRequest.Builder request() {
        return HttpRequest.newBuilder(URI.create(admin.url() + "/api/v1/publish"))
                .header("Content-Type", "application/json");
    }

    private static int status(HttpRequest.Builder request)
            throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request.build(), BodyHandlers.ofString()).statusCode();
        }
    }

    @Test
    void theAnswerWaitsAsLongAsPubackWould() {
        RawClient member =
                broker.client(ConnectPacket.v5("worker").with(Property.RECEIVE_MAXIMUM, 1));
        member.subscribe("$share/g/t", 1);
        String json = "{\"topic\":\"t\",\"payload\":\"m\"}";
        List<CompletableFuture<Admin.Answer>> answers = new ArrayList<>();
        while (!withholds()) {
            CompletableFuture<Admin.Answer> next =
                    CompletableFuture.supplyAsync(
                            () -> admin.publish(json), Thread::startVirtualThread);
            answers.add(next);
            await().atMost(PATIENCE).until(() -> next.isDone() || withholds());
        }
        assertThat(answers.getLast()).isNotDone();
        try (member) {
            for (CompletableFuture<Admin.Answer> each : answers) {
                member.receive();
                assertThat(each).succeedsWithin(PATIENCE).matches(a -> a.status() == 200);
            }
        }
    }

    private boolean withholds() {
        return admin.metric("rotamq_acks_withheld_total") >= 1;
    }

    @Test
    void aFullBacklogRefusesIt() {
        admin.rule("g", "*", "\"backlog\":{\"overflow\":\"reject_new\",\"max-messages\":1}");
        try (RawClient member = broker.client(ConnectPacket.v5("worker").lasting(3_600))) {
            member.subscribe("$share/g/t", 1);
        }
        await().atMost(PATIENCE).until(() -> admin.group("g", "t").contains("\"connected\":false"));
        accepted("{\"topic\":\"t\"}", true);
        Admin.Answer answer = admin.publish("{\"topic\":\"t\"}");
        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.text()).contains("the backlog of a group is full");
    }
}
