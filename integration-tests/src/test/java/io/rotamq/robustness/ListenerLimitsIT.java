package io.rotamq.robustness;

import static io.rotamq.robustness.LargestInputs.LOADED;
import static io.rotamq.robustness.SmallBroker.atOnce;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.ApiJson;
import io.rotamq.robustness.HttpCall.Answer;
import io.rotamq.testkit.Bytes;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.FullCheck;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What callers can make the listeners of a {@link SmallBroker} hold, with and without a login. */
@Timeout(900)
class ListenerLimitsIT {
    private static final String PUBLISH = "POST /api/v1/publish";
    private static final String CHUNKED = "Transfer-Encoding: chunked";
    private static final byte[] JOB = bytes("{\"topic\":\"devices/2\",\"payload\":\"a job\"}");
    private static final byte[] NOTHING = {};
    private static final int USUAL_BODY_BYTES = 64 << 10;
    private static final Pattern BODY_LIMIT = Pattern.compile("more than (\\d+) bytes");

    private static final int AT_ONCE = FullCheck.IS_ON ? 48 : 8;

    @TempDir private static Path directory;
    @AutoClose private static SmallBroker broker;

    @BeforeAll
    static void start() throws IOException {
        broker = new SmallBroker(directory);
    }

    @AfterEach
    void devicesAndProbesHaveNoticedNothing() throws Exception {
        broker.assertUnharmed();
    }

    @Test
    void unfinishedRequestLinesWithoutATokenAreCutOff() throws IOException {
        byte[] line = bytes("GET /" + "a".repeat(500 << 10));
        for (int i = 0; i < 656; i++) {
            broker.sendAsStranger("admin", line);
        }

        assertThat(broker.call(PUBLISH, broker.publisher, JOB).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"admin", "mqtt", "websocket"})
    void moreIdleConnectionsThanDescriptorsDisplaceEachOther(String listener) throws IOException {
        var first = broker.stranger(listener);
        for (int i = 1; i < 5_000; i++) {
            broker.stranger(listener);
        }

        assertThat(first.getInputStream().read()).isEqualTo(-1);
        assertThat(broker.call(PUBLISH, broker.publisher, JOB).status()).isEqualTo(200);
    }

    @Test
    void aPublishWithVeryManyUserPropertiesIsRefusedWithTheLimit() throws Exception {
        assertThat(atOnce(16, () -> publishWithProperties(170_000)))
                .allSatisfy(answer -> assertThat(answer.status()).isIn(413, 503))
                .anySatisfy(answer -> assertThat(answer.text()).contains("more than 250000"));
        assertThat(publishWithProperties(1_001).text()).contains(" 413 ", "allowed: 1000");
        assertThat(publishWithProperties(1_000).status()).isEqualTo(200);
    }

    private static Answer publishWithProperties(int count) throws IOException {
        String json =
                "{\"topic\":\"nobody\",\"properties\":{\"user-properties\":[%s]}}"
                        .formatted("[\"a\",\"\"],".repeat(count));
        return broker.call(PUBLISH, broker.publisher, bytes(json));
    }

    @Test
    void smallJobsInChunksAreAllAcceptedBesideUploadsThatHaveStalled() throws Exception {
        for (int i = 0; i < 40; i++) {
            broker.connect().begin(PUBLISH, broker.publisher, CHUNKED).chunk(new byte[1 << 20]);
        }

        assertThat(atOnce(32, () -> postJobsInChunks(broker.publisher, FullCheck.IS_ON ? 50 : 10)))
                .allSatisfy(statuses -> assertThat(statuses).containsOnly(200));
        byte[] large = bytes(LargestInputs.VALID.get(PUBLISH));
        assertThat(broker.call(PUBLISH, broker.otherPublisher, large).status()).isEqualTo(200);
    }

    private static List<Integer> postJobsInChunks(String token, int count) throws IOException {
        List<Integer> statuses = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            try (HttpCall call = broker.connect().begin(PUBLISH, token, CHUNKED)) {
                statuses.add(call.chunk(JOB).chunk(NOTHING).answer().status());
            }
        }
        return statuses;
    }

    @ParameterizedTest
    @ValueSource(strings = {PUBLISH, "POST /api/v1/groups", "POST /api/v1/users"})
    void anOversizedBodyInChunksGets413(String route) throws IOException {
        HttpCall call = broker.connect().begin(route, broker.admin, CHUNKED);

        Answer answer = call.chunk(bytes(" ".repeat(3 << 20))).chunk(NOTHING).answer();

        assertThat(answer.status()).as(answer.text()).isEqualTo(413);
        assertThat(answer.text()).containsPattern(BODY_LIMIT);
    }

    @Test
    void unfinishedConnectsAreCutOff() throws IOException {
        // Each is just too small to count as a large packet.
        byte[] part = Arrays.copyOf(new Bytes().raw("10 FF FF 03").toArray(), 16_000);
        var first = broker.stranger("mqtt");
        first.getOutputStream().write(part);
        for (int i = 0; i < 2_000; i++) {
            broker.sendAsStranger("mqtt", part);
        }

        assertThat(first.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void anMqttPacketHasAtMostAThousandUserProperties() {
        String most = "26 0000 0000".repeat(1_000);
        String tooMany = most + "26 0000 0000";
        try (RawClient publisher = RawClient.connect(broker.port("mqtt"));
                RawClient stranger = RawClient.connect(broker.port("mqtt"))) {
            assertThat(stranger.tryConnect(ConnectPacket.v5("b").rawProperties(tooMany)).code())
                    .isEqualTo(0x97);
            publisher.connect(ConnectPacket.v5("a").rawProperties(most));
            PublishPacket allowed = PublishPacket.of("devices/3", "").rawProperties(most);
            assertThat(publisher.publish(allowed.qos(1, 1)).code()).isZero();

            publisher.send(PublishPacket.of("devices/3", "").rawProperties(tooMany));

            publisher.expectDisconnect(0x97);
        }
    }

    @Test
    void subscribesWithTheMostFiltersAreAnsweredAndLongerOnesRefused() throws Exception {
        SubscribePacket packet = SubscribePacket.id(1);
        for (int i = 0; i < 10_000; i++) {
            packet.filter("filters/" + i, 0);
        }
        List<Integer> answered =
                atOnce(
                        16,
                        () -> {
                            try (RawClient client = RawClient.connect(broker.port("mqtt"))) {
                                client.connect(ConnectPacket.v5(""));
                                return client.trySubscribe(packet).codes().size();
                            }
                        });
        assertThat(answered).containsOnly(10_000);

        try (RawClient client = RawClient.connect(broker.port("mqtt"))) {
            client.connect(ConnectPacket.v5(""));
            client.send(packet.filter("one/more", 0));
            client.expectDisconnect(0x97);
        }
    }

    @Test
    void everyRouteTakesItsLargestInputsAtOnceBesideIdleAndSlowConnections() throws Exception {
        loadLargeMessages();
        for (int i = 0; i < 300; i++) {
            broker.sendAsStranger("admin", i % 2 == 0 ? NOTHING : bytes("GET /" + "a".repeat(i)));
        }
        for (int i = 0; i < 20; i++) {
            broker.connect().begin(PUBLISH, broker.publisher, CHUNKED).chunk(new byte[1 << 20]);
            String unread = "GET /api/v1/streams/" + LOADED + "/search";
            HttpCall reader = broker.connect().begin(unread, broker.admin, "Content-Length: 0");
            assertThat(reader.socket().getInputStream().read()).isEqualTo('H');
        }
        for (int i = 0; i < 8; i++) {
            byte[] filter = bytes("{\"filter\":\"" + LOADED + "\"}");
            broker.connect()
                    .begin(
                            "POST /api/v1/subscribe",
                            broker.admin,
                            "Content-Length: " + filter.length)
                    .send(filter);
        }
        List<LargestInputs> operations = LargestInputs.ofAllOperations(schema());
        assertThat(operations)
                .extracting(LargestInputs::route)
                .hasSizeGreaterThan(80)
                .containsAll(LargestInputs.VALID.keySet());

        SoftAssertions softly = new SoftAssertions();
        for (LargestInputs operation : operations) {
            if (operation.takesBody()) {
                sendBodies(operation, softly);
            } else {
                assertAnswered(operation.request(), NOTHING);
                if (!operation.longestRequest().endsWith("?")) {
                    assertAnswered(operation.longestRequest(), NOTHING);
                }
            }
        }
        softly.assertAll();
    }

    /** Control characters take six times their size in JSON. */
    private static void loadLargeMessages() throws IOException {
        broker.createGroup(LOADED);
        try (RawClient client = RawClient.connect(broker.port("mqtt"))) {
            client.connect(ConnectPacket.v5("loader"));
            for (int i = 1; i <= 40; i++) {
                PublishPacket message =
                        PublishPacket.of(LOADED, "\u0001xxx".repeat(250_000))
                                .rawProperties("26 0000 0000".repeat(1_000));
                assertThat(client.publish(message.retain().qos(1, i)).code()).isZero();
            }
        }
    }

    private static JsonNode schema() throws IOException {
        try (HttpCall call = broker.connect()) {
            call.begin("GET /api/v1/openapi.json", broker.admin, "Content-Length: 0");
            String response = new String(call.socket().getInputStream().readAllBytes(), UTF_8);
            return ApiJson.MAPPER.readTree(response.substring(response.indexOf("\r\n\r\n")));
        }
    }

    private static void sendBodies(LargestInputs operation, SoftAssertions softly)
            throws Exception {
        int limit = bodyLimit(operation.request());
        for (byte[] body : operation.bodies(limit)) {
            assertAnswered(operation.request(), body);
        }
        if (limit > USUAL_BODY_BYTES) {
            String valid = operation.validBody();
            assertThat(valid).as("the largest valid body of %s", operation.route()).isNotEmpty();
            List<Answer> answers =
                    assertAnswered(operation.request(), LargestInputs.padded(valid, limit));
            softly.assertThat(answers)
                    .filteredOn(answer -> answer.status() == 400)
                    .as(operation.route())
                    .isEmpty();
        }
    }

    /** A route that fails before it reads its body, as for a bridge that is not there, has none. */
    private static int bodyLimit(String request) throws IOException {
        try (HttpCall call = broker.connect()) {
            call.begin(request, broker.admin, "Expect: 100-continue\r\nContent-Length: 999999999");
            Matcher stated = BODY_LIMIT.matcher(call.answer().text());
            return stated.find() ? Integer.parseInt(stated.group(1)) : USUAL_BODY_BYTES;
        }
    }

    /** Some may be turned away for lack of room, but not all of them, and none for its size. */
    private static List<Answer> assertAnswered(String request, byte[] body) throws Exception {
        List<Answer> answers = atOnce(AT_ONCE, () -> call(request, body));
        assertThat(answers)
                .extracting(Answer::status)
                .as("%.200s: %s", request, answers.getFirst())
                .doesNotContain(413, 414, 500)
                .anyMatch(status -> status != HttpCall.CLOSED && status != 503);
        return answers;
    }

    private static Answer call(String request, byte[] body) {
        try {
            return broker.call(request, broker.admin, body);
        } catch (IOException e) {
            throw new AssertionError("no answer to %.200s".formatted(request), e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
