package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Finding stored messages across partitions, through the API and the command. */
class StreamSearchIT {
    private static final int ROUNDS = 5;
    private static final List<String> DEVICES = List.of("a", "b", "c", "d", "e", "x".repeat(300));

    private static Instant between = Instant.EPOCH;
    private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = new ApiBroker("storage.enabled=true", "node.data=" + data);
        api.call(
                "POST",
                "/streams",
                "{'name':'s','topics':['s/#'],'partitions':4,'key':'topic-level:2'}");
        api.call("POST", "/streams", "{'name':'other','topics':['other']}");
        RawClient gateway = api.client("gateway");
        for (int i = 0; i < ROUNDS; i++) {
            if (i == 3) {
                Instant next = Instant.ofEpochMilli(System.currentTimeMillis() + 1);
                ApiBroker.eventually(() -> assertThat(Instant.now()).isAfter(next));
                between = next;
            }
            for (String device : DEVICES) {
                gateway.publish(
                        "s/" + device + (i % 2 == 0 ? "/even" : "/odd"),
                        device.charAt(0) + "" + i,
                        1);
            }
        }
        api.client("late").publish("s/a/even", "last", 1);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private static List<String> payloads(JsonNode answer) {
        return answer.path("messages").findValuesAsString("payload");
    }

    private static JsonNode search(String query) {
        return api.get("/streams/s/search?" + query);
    }

    @Test
    void findsByKeyTopicPublisherAndTime() {
        assertThat(payloads(search("key=b"))).containsExactly("b0", "b1", "b2", "b3", "b4");
        assertThat(payloads(search("key=" + DEVICES.getLast()))).hasSize(ROUNDS);
        assertThat(payloads(search("topic=s/c/odd&key="))).containsExactly("c1", "c3");
        assertThat(payloads(search("topic=s/%2B/odd"))).hasSize(2 * DEVICES.size());
        assertThat(payloads(search("publisher=late"))).containsExactly("last");
        assertThat(payloads(search("key=b&from=" + between))).containsExactly("b3", "b4");
        assertThat(payloads(search("key=b&from=1h&to=" + between)))
                .containsExactly("b0", "b1", "b2");
        assertThat(payloads(search("key=nobody"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"limit=1000", "limit=4", "max-scanned=7"})
    void findsTheNewestFirstWhenAsked(String bound) {
        assertThat(newestFirst("s", bound, "payload")).isEqualTo(payloads(search("")).reversed());
        assertThat(newestFirst("s", bound + "&key=b&to=" + between, "payload"))
                .containsExactly("b2", "b1", "b0");
    }

    @Test
    void searchesBackwardsThroughMoreBytesThanOneReadReturns() {
        api.call("POST", "/streams", "{'name':'large','topics':['large/#'],'partitions':1}");
        RawClient camera = api.client("camera");
        List<String> topics = IntStream.range(0, 12).mapToObj(i -> "large/" + i).toList();
        topics.forEach(topic -> camera.publish(topic, "x".repeat(500_000), 1));

        assertThat(newestFirst("large", "limit=100", "topic")).isEqualTo(topics.reversed());
    }

    private static List<String> newestFirst(String stream, String query, String field) {
        List<String> all = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode step =
                    api.get(
                            "/streams/"
                                    + stream
                                    + "/search?order=newest&"
                                    + query
                                    + "&cursor="
                                    + cursor);
            all.addAll(step.path("messages").findValuesAsString(field));
            cursor = step.path("next-cursor").asString("");
        } while (!cursor.isEmpty());
        return all;
    }

    @Test
    void scansOnlyThePartitionOfAKey() {
        JsonNode found = search("key=b");
        JsonNode partition =
                api.get("/streams/s")
                        .path("offsets")
                        .path(found.at("/messages/0/partition").asInt());

        assertThat(found.path("scanned").asInt())
                .isEqualTo(partition.path("end").asInt())
                .isLessThan(31);
    }

    @ParameterizedTest
    @ValueSource(strings = {"limit=4", "max-scanned=7"})
    void continuesAfterABoundWithoutGapsOrRepeatsInOrderOfTime(String bound) {
        List<JsonNode> all = new ArrayList<>();
        JsonNode step = search(bound);
        while (true) {
            assertThat(step.path("messages").size()).isBetween(1, 7);
            step.path("messages").forEach(all::add);
            assertThat(step.path("remaining").asInt()).isEqualTo(31 - all.size());
            if (!step.hasNonNull("next-cursor")) {
                break;
            }
            step = search(bound + "&cursor=" + step.path("next-cursor").asString());
        }

        assertThat(all)
                .extracting(each -> each.path("payload").asString())
                .hasSize(31)
                .doesNotHaveDuplicates();
        assertThat(all).extracting(each -> Instant.parse(each.path("time").asString())).isSorted();
    }

    @Test
    void theCommandSaysHowToContinue() {
        Cli first =
                Cli.run("streams", "find", "s", "--key", "a", "--limit", "4", "--admin", api.url());
        String cursor = first.err().substring(first.err().indexOf("--cursor=")).strip();
        Cli rest = Cli.run("streams", "find", "s", "--key", "a", cursor, "--admin", api.url());

        assertThat(first.out()).hasLineCount(4).contains("s/a/odd a3");
        assertThat(rest.out()).hasLineCount(2).contains("a4", "last");
        assertThat(rest.err()).contains("Found 2").doesNotContain("--cursor");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topic=%23/a | not a topic filter",
                "from=soon | not a position",
                "from=1h&to=2h | is after to",
                "limit=1001 | 1 to 1000",
                "max-scanned=0 | 1 to 1000000",
                "cursor=AAAA | next-cursor",
                "cursor=%21 | next-cursor",
                "device=a | unknown"
            })
    void refusesWithTheCause(String query, String cause) {
        HttpResponse<String> response = api.send("GET", "/api/v1/streams/s/search?" + query, "");

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(cause);
    }

    @Test
    void refusesTheCursorOfAnotherStream() {
        String cursor = search("limit=1").path("next-cursor").asString();

        assertThat(api.status("GET", "/streams/other/search?cursor=" + cursor)).isEqualTo(400);
        assertThat(api.get("/streams/other/search").path("next-cursor").isNull()).isTrue();
    }
}
