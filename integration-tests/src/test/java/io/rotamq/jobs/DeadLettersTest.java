package io.rotamq.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.Route;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Listing, redriving and discarding the dead letters of a durable group. */
class DeadLettersTest {
    private static final String GROUP = "/streams/s/subscriptions/g";
    private static final String LETTERS = "/group/dead-letters?share=g";
    private static final String REDRIVE = "/group/dead-letters/redrive?share=g";
    private static final String DISCARD = "/group/dead-letters/discard?share=g";

    @TempDir Path data;

    private ApiBroker start() {
        return new ApiBroker("storage.enabled=true", "node.data=" + data);
    }

    /** Returns the worker, which has rejected the jobs {@code 0} to {@code count - 1}. */
    private static RawClient reject(ApiBroker api, int count) {
        api.call("POST", "/streams", "{'name':'s','topics':['s/#'],'key':'topic'}");
        api.call(
                "POST",
                "/streams/s/subscriptions",
                "{'share':'g','on-reject':'dead_letter','dead-letter-topic':'dead'}");
        RawClient worker = api.worker("w", "$share/g/s/#");
        RawClient publisher = api.client("device");
        for (int i = 0; i < count; i++) {
            publisher.publish(PublishPacket.of("s/a", "" + i).qos(1, 1).user("unit", "kWh"));
            worker.send(AckPacket.puback(worker.delivery().packetId()).code(0x80));
            api.awaitValue(GROUP, "/dead-letters", i + 1);
        }
        return worker;
    }

    private static List<String> properties(Received delivery, String name) {
        return delivery.properties().users().stream()
                .filter(each -> each.name().equals(name))
                .map(each -> each.value())
                .toList();
    }

    @Test
    void listsInPagesWithReasonAttemptsAndOrigin() {
        try (ApiBroker api = start()) {
            reject(api, 5);
            JsonNode letter = api.get(LETTERS).at("/items/1");

            assertThat(api.all(LETTERS + "&limit=2", "payload"))
                    .containsExactly("0", "1", "2", "3", "4");
            assertThat(
                            List.of(
                                    "/id",
                                    "/reason",
                                    "/attempts",
                                    "/consumer",
                                    "/topic",
                                    "/publisher",
                                    "/key",
                                    "/origin/stream",
                                    "/origin/offset"))
                    .extracting(field -> letter.at(field).asString())
                    .containsExactly(
                            "s-dead:0:1", "rejected", "1", "w", "s/a", "device", "s/a", "s", "1");
            assertThat(letter.path("user-properties").findValuesAsString("name"))
                    .containsExactly("unit");
        }
    }

    @Test
    void countsThoseThatAwaitADecisionAfterEachDecisionAndARestart() {
        try (ApiBroker api = start()) {
            RawClient worker = reject(api, 5);

            JsonNode redriven =
                    api.call("POST", REDRIVE, "{'ids':['s-dead:0:3','s-dead:0:1','s-dead:0:9']}");
            JsonNode discarded = api.call("POST", DISCARD, "{'ids':['s-dead:0:0']}");

            assertThat(redriven.toString())
                    .isEqualTo("{\"redriven\":2,\"remaining\":3,\"unknown\":[\"s-dead:0:9\"]}");
            assertThat(discarded.path("remaining").asInt()).isEqualTo(2);
            assertThat(worker.receive(2)).extracting(Received::text).containsExactly("1", "3");
            assertThat(api.send("POST", Route.API + REDRIVE, "{'ids':['s-dead:0:1']}").statusCode())
                    .isEqualTo(404);
        }
        try (ApiBroker api = start()) {
            assertThat(api.get(GROUP).path("dead-letters").asInt()).isEqualTo(2);
            assertThat(api.all(LETTERS + "&limit=9", "payload")).containsExactly("2", "4");

            assertThat(
                            api.call("POST", DISCARD, "{'all':true,'limit':1}")
                                    .path("remaining")
                                    .asInt())
                    .isOne();
            assertThat(api.call("POST", REDRIVE, "{'all':true}").path("redriven").asInt()).isOne();
            assertThat(api.get("/streams").at("/streams/0/subscriptions/0/dead-letters").asInt(-1))
                    .isZero();
        }
    }

    @Test
    void aJobThatWasRedrivenRunsOnceAfterASeek() {
        try (ApiBroker api = start()) {
            RawClient worker = reject(api, 1);
            api.call("POST", REDRIVE, "{'all':true}");
            worker.send(AckPacket.puback(worker.delivery().packetId()).code(0x80));
            api.awaitValue(LETTERS, "/items/0/id", "s-dead:0:1");
            api.call("POST", REDRIVE, "{'all':true}");
            worker.receive();
            api.awaitValue(GROUP, "/lag", 0);

            api.call("POST", "/group/seek?share=g", "{'to':'earliest'}");
            api.client("other").publish("s/b", "next", 1);

            assertThat(properties(worker.receive(), "redriven")).isEmpty();
            assertThat(worker.receive().text()).isEqualTo("next");

            api.call("POST", "/group/seek?share=g&discard=true", "{'to':'2'}");

            assertThat(worker.receive())
                    .as("without its original, the copy runs, and is marked once")
                    .matches(each -> properties(each, "unit").equals(List.of("kWh")))
                    .matches(each -> properties(each, "redriven").equals(List.of("s-dead:0:1")));
        }
    }

    @Test
    void followsRetentionAndAChangeOfTheTopic() {
        try (ApiBroker api = start()) {
            RawClient worker = reject(api, 3);
            api.call("PATCH", "/streams/s-dead?discard=true", "{'retention':{'max-messages':2}}");
            api.awaitValue(GROUP, "/dead-letters", 2);

            api.call("PATCH", "/group?share=g", "{'dead-letter-topic':'failed'}");
            api.client("other").publish("s/b", "new", 1);
            worker.send(AckPacket.puback(worker.delivery().packetId()).code(0x80));

            api.awaitValue(GROUP, "/dead-letters", 3);
            assertThat(api.all(LETTERS + "&limit=1", "payload")).containsExactly("1", "2", "new");
        }
    }

    @Test
    void refusesAnUnclearSelectionAndKeepsEveryLetter() {
        try (ApiBroker api = start()) {
            reject(api, 1);
            for (String body :
                    List.of(
                            "{}",
                            "{'all':false}",
                            "{'ids':[]}",
                            "{'ids':'s-dead:0:0'}",
                            "{'ids':['0']}",
                            "{'ids':['s-dead:0:0'],'all':true}",
                            "{'all':true,'limit':0}",
                            "{'al':true}")) {
                assertThat(api.send("POST", Route.API + DISCARD, body).statusCode())
                        .as(body)
                        .isEqualTo(400);
            }

            assertThat(api.status("GET", LETTERS + "&cursor=x")).isEqualTo(400);
            assertThat(api.get(LETTERS).path("total").asInt()).isOne();
        }
    }
}
