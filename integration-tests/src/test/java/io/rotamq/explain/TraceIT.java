package io.rotamq.explain;

import static io.rotamq.explain.Operator.ofType;
import static io.rotamq.explain.Operator.row;
import static io.rotamq.explain.Operator.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.ApiJson;
import io.rotamq.api.Role;
import io.rotamq.server.admin.access.TokensFile;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Guard;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Traces on one node, through the API and the command line. */
class TraceIT {
    @AutoClose
    private static final TestBroker broker =
            TestBroker.guarded("admin.enabled=true", "admin.port=0");

    private final Operator operator = new Operator(broker);
    private final String topic = Fresh.topic();
    private final String id = Fresh.id();
    private final String shared = "$share/" + id + "/" + topic;
    private final RawClient publisher = broker.v5();

    private static RawClient subscriber(ConnectPacket connect, String filter) {
        RawClient client = broker.client(connect);
        client.subscribe(filter, 2);
        return client;
    }

    @Test
    void followsAMessageFromPublishToAcknowledgementWithoutItsPayload() {
        RawClient client = subscriber(ConnectPacket.v5(id), topic);
        String trace = operator.trace("'filter':'" + topic + "'");
        publisher.publish(topic + "/other", "", 1);
        publisher.publish(topic, "secret", 2);
        int packetId = client.receive().packetId();
        List<JsonNode> events = operator.finish(trace, "ack", 2);
        assertThat(rows(events, "type", "packet", "copy"))
                .containsExactly("publish", "match", "send", "ack PUBREC", "ack PUBCOMP");
        assertThat(row(events.get(2), "client", "packet-id", "dup"))
                .isEqualTo(id + " " + packetId + " false");
        assertThat(Set.copyOf(rows(events, "message"))).hasSize(1);
        assertThat(events.toString()).doesNotContain("secret");
    }

    @Test
    void labelsAnOverlap() {
        RawClient client = subscriber(ConnectPacket.v5(id), topic);
        client.subscribe(shared, 1);
        subscriber(ConnectPacket.v5(Fresh.id()), topic);
        String trace = operator.trace("'client':'" + id + "'");
        publisher.publish(topic, "same", 1);
        publisher.publish(topic, "same", 1);
        assertThat(rows(ofType(operator.finish(trace, "send", 4), "send"), "copy"))
                .containsExactly("", "overlap", "", "overlap");
    }

    @Test
    void labelsARetransmission() {
        RawClient client = subscriber(ConnectPacket.v5(id).lasting(60), shared);
        String trace = operator.trace("'group':'" + shared + "'");
        publisher.publish(topic, "", 1);
        client.delivery();
        client.leave();
        broker.client(ConnectPacket.v5(id).lasting(60).resume()).receive();
        assertThat(
                        rows(
                                ofType(operator.finish(trace, "ack", 1), "send"),
                                "packet-id",
                                "dup",
                                "copy"))
                .containsExactly("1 false", "1 true retransmission");
    }

    @Test
    void labelsARedispatchEvenIfOnlyItsRecipientIsTraced() {
        RawClient first = subscriber(ConnectPacket.v5(Fresh.id()), shared);
        RawClient second = subscriber(ConnectPacket.v5(id), shared);
        String ofGroup = operator.trace("'group':'" + id + "'");
        String ofClient = operator.trace("'client':'" + id + "'");
        publisher.publish(topic, "", 1);
        first.delivery();
        first.reset();
        second.receive();
        assertThat(rows(operator.finish(ofGroup, "ack", 1), "type", "copy"))
                .containsExactly(
                        "publish",
                        "choose",
                        "send",
                        "disconnect",
                        "return",
                        "choose",
                        "send redispatch",
                        "ack");
        assertThat(rows(operator.finish(ofClient, "ack", 1), "type", "copy"))
                .containsExactly("choose", "send redispatch", "ack");
    }

    @Test
    void showsThatTheClientWasPassedOver() {
        subscriber(ConnectPacket.v5(id).with(Property.RECEIVE_MAXIMUM, 1), shared);
        publisher.publish(topic, "", 1);
        String trace = operator.trace("'client':'" + id + "'");
        publisher.publish(topic, "", 1);
        assertThat(rows(operator.finish(trace, "choose", 1), "text"))
                .anyMatch(text -> text.endsWith("passed over " + id + " (its window is full)"));
    }

    @Test
    void givesEachDropItsReason() {
        RawClient client =
                subscriber(
                        ConnectPacket.v5(id).lasting(60).with(Property.MAXIMUM_PACKET_SIZE, 500),
                        topic);
        String trace = operator.trace("'client':'" + id + "'");
        client.publish(Guard.FORBIDDEN + "x", "", 1);
        publisher.publish(topic, "x".repeat(600), 1);
        publisher.publish(topic, "", 1);
        client.send(AckPacket.puback(client.delivery().packetId()).code(0x80)).leave();
        publisher.publish(topic, "", 0);
        publisher.publish(topic, "", 1);
        broker.kick(id);
        assertThat(rows(ofType(operator.finish(trace, "drop", 5), "drop"), "reason", "topic"))
                .containsExactly(
                        "not_authorized forbidden/x",
                        "too_large " + topic,
                        "negative_ack " + topic,
                        "offline " + topic,
                        "session_ended " + topic);
    }

    @Test
    void showsTheDropsOfAGroup() {
        subscriber(ConnectPacket.v5(id).lasting(60), shared).leave();
        String trace = operator.trace("'group':'" + id + "','filter':'" + topic + "'");
        publisher.publish(topic, "", 0);
        publisher.publish(topic, "", 1);
        broker.kick(id);
        assertThat(rows(ofType(operator.finish(trace, "drop", 2), "drop"), "reason"))
                .containsExactly("no_member", "group_ended");
    }

    @Test
    void showsTheIdentifierOfARetainedMessage() {
        publisher.publish(PublishPacket.of(topic, "kept").retain().qos(1, 1));
        RawClient client = broker.client(ConnectPacket.v5(id));
        String trace = operator.trace("'client':'" + id + "'");
        client.subscribe(SubscribePacket.id(1).filter(topic, 0).identifier(5));
        assertThat(client.receive().identifiers()).containsExactly(5L);
        assertThat(row(operator.finish(trace, "send", 1).getFirst(), "text"))
                .contains("RETAIN", "identifier 5");
    }

    @Test
    void printsPayloadsAsTextUpToTheEventLimit() {
        String trace =
                operator.cli("trace --detach --payloads --max-events 3 --filter " + topic)
                        .out()
                        .strip();
        publisher.publish(topic, "<b>\033[2J\233\n", 1);
        publisher.publish(PublishPacket.of(topic, "").payload(new byte[] {-1}).qos(1, 1));
        publisher.publish(topic, "€".repeat(2_000), 1);
        publisher.publish(topic, "beyond the limit", 1);
        Cli timeline = operator.cli("trace show " + trace);
        assertThat(timeline.out())
                .hasLineCount(3)
                .contains("published " + topic, "<b>")
                .doesNotContain("\033", "\233");
        assertThat(timeline.err()).contains("event limit");
        List<JsonNode> lines =
                operator.cli("trace show --json " + trace)
                        .out()
                        .lines()
                        .map(ApiJson.MAPPER::readTree)
                        .toList();
        assertThat(rows(lines, "payload", "payload-base64"))
                .containsExactly("<b>\033[2J\233\n", "/w==", "€".repeat(341));
        assertThat(operator.cli("trace list").out()).contains(trace, topic);
        assertThat(operator.cli("trace delete " + trace).status()).isZero();
        assertThat(operator.send("GET", "/traces/" + trace, "").statusCode()).isEqualTo(404);
    }

    @Test
    void endsAtItsTimeLimit() {
        Cli result = operator.cli("trace --duration 1s --client " + id);
        assertThat(result.err()).contains("ended at its time limit with 0 events");
        assertThat(result.status()).isZero();
    }

    @Test
    void refusesANinthRunningTraceAndABadCursor() {
        List<String> running =
                IntStream.range(0, 8).mapToObj(_ -> operator.trace("'client':'x'")).toList();
        assertThat(operator.send("POST", "/traces", "{'client':'x'}").statusCode()).isEqualTo(409);
        assertThat(operator.send("GET", running.getFirst() + "?cursor=abc", "").statusCode())
                .isEqualTo(400);
        running.forEach(trace -> operator.call("POST", trace + "/stop", ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{}|name a client",
                "{'filter':'a/#/b'}|filter: ",
                "{'filter':'$share/g/a'}|as group",
                "{'group':'/g/a'}|group: ",
                "{'client':'a','seconds':3601}|seconds: ",
                "{'client':'a','max-events':0}|max-events: ",
                "{'client':'a','payloads':'maybe'}|payloads: "
            })
    void refusesBadInputByName(String body, String complaint) {
        var response = operator.send("POST", "/traces", body);
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(complaint);
    }

    @Test
    void showsRefusalsAndNoLocal() {
        RawClient client = broker.client(ConnectPacket.v5(id));
        String trace = operator.trace("'client':'" + id + "'");
        client.trySubscribe(
                SubscribePacket.id(1)
                        .filter(Guard.FORBIDDEN + "x", 1)
                        .filter(topic, SubscribePacket.NO_LOCAL));
        client.publish(topic, "", 1);
        client.ping().send(ConnectPacket.v5(id));
        assertThat(rows(operator.finish(trace, "disconnect", 1), "type", "operation", "reason"))
                .containsExactly(
                        "refuse subscribe not_authorized",
                        "publish",
                        "exclude no_local",
                        "refuse connection protocol_error",
                        "disconnect");
    }

    @Test
    void showsPayloadsToAdminsOnly(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("tokens");
        var admin = Map.of("ROTAMQ_TOKEN", TokensFile.create(file, "admin", Role.ADMIN));
        var viewer = Map.of("ROTAMQ_TOKEN", TokensFile.create(file, "viewer", Role.VIEWER));
        try (TestBroker secured = TestBroker.administered("admin.tokens-file=" + file)) {
            String at = "--admin=" + secured.admin().url();
            String with =
                    Cli.run(
                                    admin,
                                    "trace",
                                    at,
                                    "--detach",
                                    "--filter=a",
                                    "--max-events=1",
                                    "--payloads")
                            .out()
                            .strip();
            String without =
                    Cli.run(admin, "trace", at, "--detach", "--filter=a", "--max-events=1")
                            .out()
                            .strip();
            secured.v5().publish("a", "secret", 1);
            assertThat(Cli.run(admin, "trace", at, "show", with).out()).contains("secret");
            assertThat(Cli.run(viewer, "trace", at, "show", with))
                    .extracting(Cli::status, Cli::out)
                    .containsExactly(1, "");
            assertThat(Cli.run(viewer, "trace", at, "show", without).out())
                    .contains("published a")
                    .doesNotContain("secret");
        }
    }
}
