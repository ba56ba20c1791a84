package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.OwnerRequests;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends requests and commands to an admin port, and lists the status codes, JSON fields, metrics
 * and exit statuses that it sees. In them, {@code URL} stands for the port, {@code DIR} for a
 * directory, and {@code LAST-ID} for the latest {@code id} that a response had.
 */
final class SurfaceProbe implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();

    private final Set<String> lines = new TreeSet<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private final String url;
    private final Path directory;
    private String lastId = "";

    SurfaceProbe(String url, Path directory) {
        this.url = url;
        this.directory = directory;
    }

    Set<String> lines() {
        return lines;
    }

    /** One on each line: method, path and an optional body. */
    void requests(String requests) throws Exception {
        for (String request : requests.lines().toList()) {
            HttpResponse<String> response = send(request);
            lines.add("route " + request + " -> " + response.statusCode());
            if (response.body().startsWith("{")) {
                JsonNode body = JSON.readTree(response.body());
                lastId = body.path("id").asString(lastId);
                fields("json " + request.replaceFirst(" \\{.*", "") + " $", body);
            }
        }
    }

    void commands(String commands) {
        commands(Map.of(), commands);
    }

    void commands(Map<String, String> environment, String commands) {
        commands.lines().forEach(command -> command(environment, command));
    }

    /**
     * Lists the types of the metrics, and the labels of their series.
     *
     * @param stable a pattern for the series whose label values do not depend on the JVM or timing
     */
    void metrics(String stable) throws Exception {
        for (String line : send("GET /metrics").body().lines().toList()) {
            if (line.startsWith("# TYPE ")) {
                lines.add("metric " + line.substring("# TYPE ".length()));
            } else if (!line.startsWith("#") && line.contains("{")) {
                // Advice is prose, which may change as error messages may. The version changes too.
                String series =
                        line.substring(0, line.lastIndexOf(' '))
                                .replaceAll("\\b(cause|fix|version)=\"[^\"]*\"", "$1");
                String labels = series.replaceAll("=\"[^\"]*\"", "");
                lines.add("metric " + (series.matches(stable) ? series : labels));
            }
        }
    }

    JsonNode get(String path) throws Exception {
        return JSON.readTree(send("GET " + path).body());
    }

    /** Waits until a part of the response to a GET matches the pattern. */
    void awaitMatch(String path, String pattern) {
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(
                        () -> assertThat(send("GET " + path).body()).containsPattern(pattern));
    }

    /** A node knows its use of the processor only after two samples. */
    void awaitProcessorUse() {
        awaitMatch("/api/v1/cluster", "\"cpu-used\":\\d");
    }

    /** A null says nothing about the field's type. */
    void fields(String path, JsonNode node) {
        lines.add(node.isNull() ? path : path + " " + node.getNodeType());
        node.properties().forEach(field -> fields(path + "." + field.getKey(), field.getValue()));
        if (node.isArray()) {
            node.values().forEach(item -> fields(path + "[]", item));
        }
    }

    private void command(Map<String, String> environment, String command) {
        String[] arguments = Stream.of(command.split(" ")).map(this::expand).toArray(String[]::new);
        lines.add("exit " + Cli.run(environment, arguments).status() + " " + command);
    }

    private HttpResponse<String> send(String request) throws Exception {
        String[] parts = request.split(" ", 3);
        return OwnerRequests.send(
                http,
                HttpRequest.newBuilder(URI.create(url + expand(parts[1])))
                        .header("Content-Type", "application/json")
                        .method(
                                parts[0],
                                HttpRequest.BodyPublishers.ofString(
                                        parts.length > 2 ? expand(parts[2]) : ""))
                        .build());
    }

    private String expand(String text) {
        return text.replace("URL", url)
                .replace("DIR", directory.toString())
                .replace("LAST-ID", lastId);
    }

    @Override
    public void close() {
        http.close();
    }
}
