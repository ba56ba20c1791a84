package io.rotamq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ApiBroker;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The totals, their history and the details of retained messages. */
class OverviewTest {
    @Test
    void theBrokersOwnTopicsCountNeitherAsRetainedNorAsUnmatched() {
        try (ApiBroker api = new ApiBroker("sys.interval=1s")) {
            api.awaitValue("/retained?filter=$SYS/%23", "/total", 9);
            assertThat(api.get("/overview").path("retained").asInt()).isZero();
            assertThat(api.get("/overview").at("/counters/publishes_unmatched").asInt()).isZero();

            api.call("POST", "/publish", "{'topic':'a','payload':'1','retain':true}");
            api.awaitValue("/retained/message?topic=$SYS/broker/retained/count", "/payload", 1);
            assertThat(api.get("/overview").path("retained").asInt()).isOne();
            assertThat(api.get("/overview").at("/counters/publishes_unmatched").asInt()).isOne();
        }
    }

    @Test
    void showsAllPropertiesOfARetainedMessage() {
        try (ApiBroker api = new ApiBroker()) {
            api.call(
                    "POST",
                    "/publish",
                    """
                    {'topic':'a','payload':'1','retain':true,'properties':{'payload-format':'text',
                    'content-type':'text/é','response-topic':'reply/1','correlation-data-base64':'/wA=',
                    'user-properties':[['k','v']]}}
                    """);
            JsonNode message = api.get("/retained/message?topic=a");
            assertThat(message.path("payload-format").asString()).isEqualTo("text");
            assertThat(message.path("content-type").asString()).isEqualTo("text/é");
            assertThat(message.path("response-topic").asString()).isEqualTo("reply/1");
            assertThat(message.path("correlation-data-base64").asString()).isEqualTo("/wA=");
            assertThat(message.at("/user-properties/0/value").asString()).isEqualTo("v");
        }
    }

    @Test
    void theLagOfADurableGroupWithoutMembersIsInTheTotalsAndTheHistory(@TempDir Path data) {
        try (ApiBroker api = new ApiBroker("storage.enabled=true", "node.data=" + data)) {
            api.call(
                    "POST",
                    "/streams",
                    "{'name':'s','topics':['s/#'],'subscriptions':[{'share':'g','filter':'s/#'}]}");
            for (int i = 0; i < 3; i++) {
                api.call("POST", "/publish", "{'topic':'s/1'}");
            }
            api.awaitValue("/overview", "/backlog", 3);
            assertThat(api.get("/overview").path("groups").asInt()).isOne();
            for (String path : new String[] {"/history", "/history?share=g&filter=s/%23"}) {
                ApiBroker.eventually(() ->
                        assertThat(api.get(path).findValuesAsString("backlog")).contains("3"));
            }
            assertThat(api.get("/history").findValues("received"))
                    .anyMatch(rate -> rate.asDouble() > 0);
            assertThat(api.get("/history/growing").path("items")).isEmpty();
            assertThat(api.status("GET", "/history?share=g")).isEqualTo(400);
            assertThat(api.get("/history?range=24h").path("interval-seconds").asInt())
                    .isEqualTo(60);
            assertThat(api.status("GET", "/history?range=25h")).isEqualTo(400);
        }
    }

    @Test
    void showsHowMuchOfTheQueuesIsOnDisk(@TempDir Path data) {
        try (ApiBroker api =
                new ApiBroker(
                        "storage.enabled=true",
                        "node.data=" + data,
                        "limits.memory=16MiB",
                        "storage.queues.max-bytes=1GiB")) {
            api.worker("w", "$share/g/jobs");
            api.call("POST", "/client/disconnect?id=w", "");
            assertThat(api.get("/overview").path("disk-bytes").asLong()).isZero();
            for (int i = 0; i < 60; i++) {
                api.call(
                        "POST",
                        "/publish",
                        "{'topic':'jobs','payload':'" + "x".repeat(100_000) + "'}");
            }
            ApiBroker.eventually(() ->
                    assertThat(api.get("/overview").path("disk-bytes").asLong()).isPositive());
            assertThat(api.get("/overview").path("disk-limit").asLong()).isEqualTo(1L << 30);
        }
    }
}
