package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.Route;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Which stream and which options a plain group gets when it becomes durable. */
class MakeDurableTest {
    private static ApiBroker api;
    private static int groups;

    private final String name = "g" + groups++;
    private final String path = "/group/make-durable?share=" + name;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = new ApiBroker("storage.enabled=true", "node.data=" + data);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private RawClient plain(String options) {
        RawClient worker = api.worker(name, "$share/%s/%<s/+".formatted(name));
        api.call("PATCH", "/group?share=" + name, "{" + options + "}");
        return worker;
    }

    private String refusal(String body) {
        HttpResponse<String> response = api.send("POST", Route.API + path, body);
        assertThat(response.statusCode()).as(response.body()).isIn(400, 409);
        return response.body();
    }

    @ParameterizedTest
    @CsvSource({
        "least_inflight, shared, client-id",
        "sticky, key_shared, client-id",
        "hash_topic, key_shared, topic",
        "key_shared, key_shared, topic-level:2",
        "failover, failover, client-id",
        "exclusive, exclusive, client-id"
    })
    void theStrategyBecomesTheEquivalentTypeAndKey(String strategy, String type, String key) {
        RawClient worker =
                plain(
                        "'strategy':'"
                                + strategy
                                + "'"
                                + (strategy.equals("key_shared") ? ",'key':'topic-level:2'" : ""));

        api.call("POST", path, "{}");
        api.client(name + "-device").publish(name + "/a", "job", 1);

        JsonNode stream = api.get("/streams/" + name);
        assertThat(stream.path("key").asString()).isEqualTo(key);
        assertThat(stream.at("/subscriptions/0/type").asString()).isEqualTo(type);
        assertThat(worker.receive().properties().users())
                .anyMatch(each -> each.value().equals(name));
        assertThat(api.call("POST", path, "{}").path("stream-created").asBoolean()).isFalse();
        assertThat(refusal("{'max-attempts':9}")).contains("durable already");
    }

    @Test
    void keepsTheOptionsThatTheRequestDoesNotName() {
        String options =
                "'ack-timeout':'7s','max-retry-delay':'8s','retry-delay':'9ms','on-reject':'redeliver','max-inflight':4,'dead-letter-topic':'dead/"
                        + name
                        + "'";
        plain(options + ",'max-attempts':3");

        api.call(
                "POST",
                path,
                "{'stream':'named','partitions':2,'max-attempts':5,'retention':{'max-age':'1h'}}");

        JsonNode stream = api.get("/streams/named");
        JsonNode expected =
                ApiBroker.json(("{" + options + ",'max-attempts':5}").replace('\'', '"'));
        expected.propertyNames()
                .forEach(key ->
                        assertThat(stream.at("/subscriptions/0/" + key))
                                .as(key)
                                .isEqualTo(expected.path(key)));
        assertThat(stream.path("partitions").asInt()).isEqualTo(2);
        assertThat(stream.at("/retention/max-age").asString()).isEqualTo("1h");
    }

    @Test
    void aDryRunChangesNothingAndPlansAStreamThatRemovesFinishedJobs() {
        plain("'max-attempts':1");

        JsonNode plan = api.call("POST", path, "{'dry-run':true}");

        assertThat(plan.at("/stream/retention/until-acknowledged").asBoolean()).isTrue();
        assertThat(api.status("GET", "/streams/" + name)).isEqualTo(404);
    }

    @Test
    void aStreamThatWouldLoseTheOrderIsUsedOnlyIfATypeIsGiven() {
        api.call("POST", "/streams", "{'name':'%s','topics':['%<s/#']}".formatted(name));
        plain("'strategy':'hash_topic'");

        JsonNode plan = api.call("POST", path, "{'dry-run':true}");
        assertThat(plan.path("stream-created").asBoolean()).isTrue();
        assertThat(plan.at("/stream/key").asString()).isEqualTo("topic");
        assertThat(refusal("{'stream':'%s'}".formatted(name)))
                .contains("keeps order by topic", "by client-id");
        assertThat(refusal("{'stream':'%s','key':'topic'}".formatted(name)))
                .contains("with other options");
        assertThat(api.call("POST", path, "{'type':'shared'}").path("stream-created").asBoolean())
                .isFalse();
    }

    @Test
    void aKeyThatOnlyRepeatsTheStreamsDoesNotAcceptALostOrder() {
        api.call("POST", "/streams", "{'name':'%s','topics':['%<s/#']}".formatted(name));
        plain("'strategy':'hash_topic'");

        assertThat(refusal("{'partitions':1,'key':'client-id'}")).contains("keeps order by topic");
    }

    @Test
    void refusesAStreamThatLacksTopicsAndBadOptions() {
        api.call("POST", "/streams", "{'name':'%s','topics':['%<s/a']}".formatted(name));
        plain("'max-attempts':1");

        assertThat(refusal("{'stream':'%s'}".formatted(name))).contains("does not capture all of");
        assertThat(refusal("{'start':'latest'}")).contains("goes on where it is");
        assertThat(refusal("{'max-atempts':1}")).contains("max-attempts");
    }

    @Test
    void aPausedGroupStaysPausedAndItsBacklogMoves() {
        RawClient worker = plain("'max-attempts':1");
        api.call("POST", "/group/pause?share=" + name, "{}");
        api.client(name + "-device").publish(name + "/a", "job", 1);

        assertThat(api.call("POST", path, "{}").has("moving")).isFalse();

        assertThat(api.get("/streams/" + name).at("/subscriptions/0/paused").asBoolean()).isTrue();
        api.call("POST", "/group/resume?share=" + name, "{}");
        assertThat(worker.receive().text()).isEqualTo("job");
    }

    @Test
    void aRunningJobThatHoldsItsKeyIsNamedAsTheCauseOfTheWait() {
        RawClient worker = plain("'strategy':'key_shared'");
        RawClient device = api.client(name + "-device");
        device.publish(name + "/a", "first", 1);
        device.publish(name + "/a", "second", 1);
        Received running = worker.delivery();

        assertThat(api.call("POST", path, "{}").path("moving").asString())
                .contains("1 message is left", "running jobs");
        assertThat(api.get("/group?share=" + name).path("problems").toString())
                .contains("moving_backlog");

        worker.acknowledge(running);
        assertThat(worker.receive().text()).isEqualTo("second");
        ApiBroker.eventually(
                () -> assertThat(api.call("POST", path, "{}").has("moving")).isFalse());
    }

    @ParameterizedTest
    @ValueSource(strings = {"key_shared", "sticky", "round_robin_per_group"})
    void aPagedBacklogComesFirstAlsoAfterARestartWithoutItsSession(
            String strategy, @TempDir Path data) {
        String[] settings = {
            "storage.enabled=true",
            "node.data=" + data,
            "sharing.default-strategy=" + strategy,
            "storage.queues.resident-messages=100"
        };
        try (ApiBroker first = new ApiBroker(settings)) {
            first.worker("w", "$share/p/jobs").leave();
            RawClient device = first.client("device");
            IntStream.range(0, 400).forEach(i -> device.publish("jobs", "" + i, 1));
            ApiBroker.eventually(() ->
                    assertThat(first.get("/group?share=p").at("/disk/messages").asInt())
                            .isPositive());

            ApiBroker.eventually(() ->
                    assertThat(
                                    first.call("POST", "/group/make-durable?share=p", "{}")
                                            .has("moving"))
                            .isFalse());
            first.call("DELETE", "/client?id=w", "");

            IntStream.range(400, 420).forEach(i -> device.publish("jobs", "" + i, 1));
            assertThat(first.get("/group?share=p").at("/waiting/messages").asInt()).isEqualTo(420);
        }
        try (ApiBroker second = new ApiBroker(settings)) {
            RawClient worker = second.client("new");
            worker.subscribe("$share/p/jobs", 1);

            assertThat(worker.receive(420))
                    .extracting(each -> Integer.valueOf(each.text()))
                    .isEqualTo(IntStream.range(0, 420).boxed().toList());
            second.awaitValue("/group?share=p", "/waiting/messages", 0);
        }
    }
}
