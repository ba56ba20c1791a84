package io.rotamq.compatibility;

import static org.awaitility.Awaitility.await;

import io.rotamq.launcher.EtcdProcess;
import io.rotamq.launcher.FreePort;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.cli.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Lists the routes, status codes, JSON fields, metrics and exit statuses that a two-node cluster of
 * the build on the class path shows.
 */
final class RunningSurface {
    private static final String REQUESTS =
            """
            GET /health/live
            HEAD /health/live
            GET /health/ready
            HEAD /health/ready
            GET /metrics
            GET /cluster
            GET /groups
            GET /groups?share=g&filter=t
            GET /groups?share=none&filter=t
            GET /groups?share=g
            PUT /sharing/rules {"share":"x","filter":"*","strategy":"sticky"}
            PUT /sharing/rules {"strategy":"none"}
            PATCH /sharing/rules {"share":"x","backlog":{"high-water":5,"max-bytes":"1MiB"}}
            GET /sharing/rules
            DELETE /sharing/rules?share=x
            DELETE /sharing/rules?share=none
            POST /publish {"topic":"u","payload":"m","qos":2,"retain":true}
            POST /publish {"topic":"u","payload-base64":"bQ==","properties":{"message-expiry":9}}
            POST /publish {"topic":"u","properties":{"payload-format":"text","content-type":"a/b"}}
            POST /publish {"topic":"u","properties":{"correlation-data-base64":"bQ=="}}
            POST /publish {"topic":"u","properties":{"response-topic":"r","user-properties":[]}}
            POST /publish {"topic":"$SYS/x"}
            POST /publish {}
            GET /publish
            POST /backup {"directory":"DIR/by-http"}
            POST /backup {"directory":"DIR"}
            POST /backup {}
            """;
    private static final String COMMANDS =
            """
            version
            nothing
            config
            config show
            config check
            config check DIR/empty
            config check DIR/missing
            start --set=mqtt.port=x
            start --data=DIR/one --set=mqtt.port=0 --set=websocket.port=0 --set=admin.port=0
            passwd DIR/users alice
            passwd DIR alice
            groups list --admin=URL
            groups show g t --admin=URL
            groups show g --admin=URL
            groups show none t --admin=URL
            groups rules --json --admin=URL
            groups set --share=y --strategy=sticky --admin=URL
            groups set --strategy=none --admin=URL
            groups reset --share=y --admin=URL
            groups reset --share=none --admin=URL
            cluster status --admin=URL
            backup DIR/backup --admin=URL
            backup DIR --admin=URL
            restore DIR/backup --data=DIR/restored
            restore DIR/backup --data=DIR/one
            store inspect --data=DIR/restored
            store inspect --store=DIR/missing
            """;

    private final Set<String> lines = new TreeSet<>();
    private final HttpClient http;
    private final String url;
    private final Path directory;

    private RunningSurface(HttpClient http, String url, Path directory) {
        this.http = http;
        this.url = url;
        this.directory = directory;
    }

    static Set<String> probe(Path directory) throws Exception {
        Files.createFile(directory.resolve("empty"));
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                CliProcess one = node("one", directory, etcd);
                CliProcess two = node("two", directory, etcd);
                HttpClient http = HttpClient.newHttpClient()) {
            RunningSurface surface = new RunningSurface(http, one.adminUrl(), directory);
            two.port("mqtt");
            surface.awaitText("GET /cluster", "\"reachable\":true");
            one.client(ConnectPacket.v5("member")).subscribe("$share/g/t", 1);
            for (String request : REQUESTS.lines().toList()) {
                surface.request(request);
            }
            surface.send("GET /metrics").body().lines().forEach(surface::metric);
            COMMANDS.lines().forEach(surface::command);
            surface.lines.add("exit " + one.stop() + " at SIGTERM");
            return surface.lines;
        }
    }

    private static CliProcess node(String name, Path directory, EtcdProcess etcd)
            throws IOException {
        return CliProcess.broker(
                directory,
                List.of(),
                "--data=" + name,
                "--set=cluster.enabled=true",
                "--set=cluster.node=" + name,
                "--set=cluster.link.port=" + FreePort.take(),
                "--set=cluster.etcd.endpoints=" + etcd.endpoint());
    }

    private void awaitText(String request, String text) {
        await().atMost(Duration.ofSeconds(60)).until(() -> send(request).body().contains(text));
    }

    private void request(String request) throws Exception {
        HttpResponse<String> response = send(request);
        lines.add("route " + request + " -> " + response.statusCode());
        if (response.body().startsWith("{")) {
            String route = request.replaceFirst(" \\{.*", "");
            fields("json " + route + " $", new JsonMapper().readTree(response.body()));
        }
    }

    /** A null says nothing about the field's type. */
    private void fields(String path, JsonNode node) {
        lines.add(node.isNull() ? path : path + " " + node.getNodeType());
        node.properties().forEach(field -> fields(path + "." + field.getKey(), field.getValue()));
        if (node.isArray()) {
            node.values().forEach(item -> fields(path + "[]", item));
        }
    }

    /** Types, and series with their labels; the JVM's label values depend on the JVM. */
    private void metric(String line) {
        if (line.startsWith("# TYPE ")) {
            lines.add("metric " + line.substring("# TYPE ".length()));
        } else if (!line.startsWith("#") && line.contains("{")) {
            String series = line.substring(0, line.lastIndexOf(' '));
            lines.add(
                    "metric "
                            + (line.startsWith("rotamq_")
                                    ? series
                                    : series.replaceAll("=\"[^\"]*\"", "")));
        }
    }

    private void command(String command) {
        String[] arguments = Stream.of(command.split(" ")).map(this::expand).toArray(String[]::new);
        lines.add("exit " + Cli.run(arguments).status() + " " + command);
    }

    private HttpResponse<String> send(String request) throws Exception {
        String[] parts = request.split(" ", 3);
        return http.send(
                HttpRequest.newBuilder(URI.create(url + parts[1]))
                        .header("Content-Type", "application/json")
                        .method(
                                parts[0],
                                HttpRequest.BodyPublishers.ofString(
                                        parts.length > 2 ? expand(parts[2]) : ""))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private String expand(String text) {
        return text.replace("URL", url).replace("DIR", directory.toString());
    }
}
