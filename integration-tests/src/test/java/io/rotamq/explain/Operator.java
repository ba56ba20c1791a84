package io.rotamq.explain;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.ApiJson;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/**
 * Explains and traces through one broker's admin port. JSON bodies are written with single quotes.
 */
record Operator(String url) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .build();

    Operator(TestBroker broker) {
        this(broker.admin().url());
    }

    HttpResponse<String> send(String method, String path, String body) {
        var request =
                HttpRequest.newBuilder(URI.create(url + "/api/v1" + path))
                        .timeout(RawClient.PATIENCE)
                        .header("Content-Type", "application/json")
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
    }

    JsonNode call(String method, String path, String body) {
        HttpResponse<String> response = send(method, path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return ApiJson.MAPPER.readTree(response.body());
    }

    JsonNode explain(String topic, String query) {
        return call("GET", "/explain?topic=" + URLEncoder.encode(topic, UTF_8) + "&" + query, "");
    }

    JsonNode group(String topic, String query) {
        return explain(topic, query).at("/groups/0");
    }

    /** Returns the trace's path. */
    String trace(String fields) {
        return "/traces/" + call("POST", "/traces", "{" + fields + "}").path("id").asString();
    }

    /** Waits for so many events of a type, stops the trace and reads it in small pages. */
    List<JsonNode> finish(String trace, String type, int count) {
        eventually(() ->
                assertThat(ofType(call("GET", trace, "").path("events").values(), type))
                        .hasSize(count));
        int recorded = call("POST", trace + "/stop", "").path("recorded").asInt();
        List<JsonNode> events = new ArrayList<>();
        JsonNode page = ApiJson.MAPPER.missingNode();
        while (page.path("more").asBoolean(true)) {
            page =
                    call(
                            "GET",
                            trace + "?limit=4&cursor=" + page.path("next-cursor").asString(""),
                            "");
            events.addAll(page.path("events").values());
        }
        assertThat(events).hasSize(recorded).doesNotHaveDuplicates();
        return events;
    }

    Cli cli(String command) {
        return Cli.run((command + " --admin " + url).split(" ", -1));
    }

    static void eventually(Runnable assertion) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(assertion::run);
    }

    static List<JsonNode> ofType(Collection<JsonNode> events, String type) {
        return events.stream().filter(each -> each.path("type").asString().equals(type)).toList();
    }

    /** Those of the fields that are present, joined by spaces. */
    static String row(JsonNode item, String... fields) {
        return Arrays.stream(fields)
                .filter(item::has)
                .map(field -> item.path(field).asString())
                .collect(Collectors.joining(" "));
    }

    static List<String> rows(Iterable<JsonNode> items, String... fields) {
        List<String> rows = new ArrayList<>();
        items.forEach(item -> rows.add(row(item, fields)));
        return rows;
    }

    /** Declares a stream and its subscription, both with that name, on all topics below it. */
    void durable(String name, String options) {
        for (String command :
                List.of(
                        "create NAME --topic NAME/# --partitions 2 --key topic",
                        "subscribe NAME NAME " + options)) {
            Cli result = cli("streams " + command.replace("NAME", name));
            assertThat(result.status()).as(result.err()).isZero();
        }
    }
}
