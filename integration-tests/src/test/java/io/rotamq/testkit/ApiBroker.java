package io.rotamq.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.Route;
import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.Configuration;
import io.rotamq.server.Broker;
import io.rotamq.server.StartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A broker in this process, and an HTTP client for its admin port. */
public final class ApiBroker implements AutoCloseable {
    public final Broker broker;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<RawClient> clients = new ArrayList<>();
    private @Nullable ResponseSchemas schemas;

    public ApiBroker(String... settings) {
        this((Path) null, settings);
    }

    public ApiBroker(@Nullable Path file, String... settings) {
        try {
            broker = Broker.start(configuration(file, settings));
        } catch (StartException | ConfigurationException e) {
            throw new IllegalStateException(e);
        }
    }

    public ApiBroker(Configuration configuration) throws StartException {
        broker = Broker.start(configuration);
    }

    public static Configuration configuration(String... settings) throws ConfigurationException {
        return configuration((Path) null, settings);
    }

    public static Configuration configuration(@Nullable Path file, String... settings)
            throws ConfigurationException {
        Stream<String> defaults =
                Stream.of(
                        "node.shards=2",
                        "storage.enabled=false",
                        "storage.sync=os",
                        "storage.reserve=0",
                        TestBroker.PATIENT,
                        "mqtt.port=0",
                        "websocket.enabled=false",
                        "admin.port=0");
        return ConfigurationReader.read(
                        file,
                        Map.of(),
                        Stream.concat(defaults, Stream.of(settings)).map(Assignment::set).toList())
                .configuration();
    }

    public int port(String name) {
        return broker.endpoints().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow()
                .port();
    }

    public String url() {
        return "http://127.0.0.1:" + port("admin");
    }

    public RawClient open() {
        RawClient client = RawClient.connect(port("mqtt"));
        clients.add(client);
        return client;
    }

    public RawClient client(ConnectPacket connect) {
        RawClient client = open();
        client.connect(connect);
        return client;
    }

    public RawClient client(String id) {
        return client(ConnectPacket.v5(id));
    }

    /** A persistent member with a window of one. */
    public RawClient worker(String id, String filter) {
        RawClient client =
                client(ConnectPacket.v5(id).lasting(600).with(Property.RECEIVE_MAXIMUM, 1));
        client.subscribe(filter, 1);
        return client;
    }

    /** Single quotes in the body stand for double ones; headers are names and values in turn. */
    public HttpResponse<String> send(String method, String path, String body, String... headers) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url() + path))
                        .timeout(Duration.ofSeconds(30))
                        .header("Content-Type", "application/json")
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return OwnerRequests.send(http, request.build());
    }

    public int status(String method, String path) {
        return send(method, Route.API + path, "").statusCode();
    }

    public JsonNode get(String path) {
        return call("GET", path, "");
    }

    /** A call under /api/v1 that must succeed with the documented response. */
    public JsonNode call(String method, String path, String body) {
        HttpResponse<String> response = send(method, Route.API + path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        if (schemas == null) {
            schemas = new ResponseSchemas(json(send("GET", "/api/v1/openapi.json", "").body()));
        }
        JsonNode answer = json(response.body());
        schemas.check(method, response.uri().getPath(), answer);
        return answer;
    }

    /** One field of the items of all pages. */
    public List<String> all(String path, String field) {
        List<String> values = new ArrayList<>();
        JsonNode page = get(path);
        while (true) {
            values.addAll(page.path("items").findValuesAsString(field));
            if (!page.hasNonNull("next-cursor")) {
                assertThat(values).hasSize(page.path("total").asInt());
                return values;
            }
            assertThat(values).hasSizeLessThan(page.path("total").asInt());
            page = get(path + "&cursor=" + page.path("next-cursor").asString());
        }
    }

    public void awaitValue(String path, String pointer, Object expected) {
        eventually(() ->
                assertThat(get(path).at(pointer).asString(""))
                        .as(pointer)
                        .isEqualTo(expected.toString()));
    }

    /** The response to a request that an HTTP client would not send, up to its status. */
    public String statusLine(String head) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port("admin"))) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write((head + "\n\n").replace("\n", "\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readNBytes(12), UTF_8);
        }
    }

    public static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(assertion);
    }

    public static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }

    public static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    @Override
    public void close() {
        clients.forEach(RawClient::close);
        http.close();
        broker.stop();
    }
}
