package io.rotamq.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** An operator at the admin port: what becomes of share groups while the broker runs. */
public final class Admin implements AutoCloseable {
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(RawClient.PATIENCE).build();
    private final int port;

    Admin(int port) {
        this.port = port;
    }

    /** Where it is, as {@code http://127.0.0.1:8080}. */
    public String url() {
        return "http://127.0.0.1:" + port;
    }

    /**
     * Sets the rule of the groups that match both patterns; when this returns the next publish
     * obeys.
     *
     * @param options the rest of the JSON object, as {@code "strategy":"sticky"}
     */
    public void rule(String share, String filter, String options) {
        Answer answer = tryRule(share, filter, options);
        assertThat(answer.status()).as(answer.text()).isBetween(200, 299);
    }

    /** The same, whatever becomes of it. */
    public Answer tryRule(String share, String filter, String options) {
        String json = "{\"share\":\"%s\",\"filter\":\"%s\",%s}".formatted(share, filter, options);
        HttpResponse<String> answer =
                send("PUT", "/api/v1/sharing/rules", BodyPublishers.ofString(json));
        return new Answer(answer.statusCode(), answer.body());
    }

    /**
     * What the broker answered.
     *
     * @param status such as 200
     */
    public record Answer(int status, String text) {}

    /** Publishes the message of a JSON object. */
    public Answer publish(String json) {
        HttpResponse<String> answer =
                send("POST", "/api/v1/publish", BodyPublishers.ofString(json));
        return new Answer(answer.statusCode(), answer.body());
    }

    /**
     * Calls a route under {@code /api/v1/streams}, which must succeed; single quotes are double.
     *
     * @return the answer's body
     */
    public String streams(String method, String path, String json) {
        HttpResponse<String> answer =
                send(
                        method,
                        "/api/v1/streams" + path,
                        BodyPublishers.ofString(json.replace('\'', '"')));
        assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 299);
        return answer.body();
    }

    /** All rules, as JSON. */
    public String rules() {
        HttpResponse<String> answer = send("GET", "/api/v1/sharing/rules", BodyPublishers.noBody());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }

    /** Takes back what {@link #rule} set for these two patterns. */
    public void reset(String share, String filter) {
        String query = "?share=%s&filter=%s".formatted(encoded(share), encoded(filter));
        HttpResponse<String> answer =
                send("DELETE", "/api/v1/sharing/rules" + query, BodyPublishers.noBody());
        assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 299);
    }

    /** What the broker says of a group, as JSON. */
    public String group(String share, String filter) {
        String query = "?share=%s&filter=%s".formatted(encoded(share), encoded(filter));
        HttpResponse<String> answer = send("GET", "/api/v1/group" + query, BodyPublishers.noBody());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }

    /** What the broker counts under this name, labels included; fails if there is no such. */
    public double metric(String name) {
        HttpResponse<String> answer = send("GET", "/metrics", BodyPublishers.noBody());
        return answer.body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no metric " + name));
    }

    /**
     * Whether clients should be sent here.
     *
     * @param status of the answer, such as 200
     */
    public record Ready(int status, String text) {}

    public Ready ready() {
        return probe("/health/ready");
    }

    public Ready caughtUp() {
        return probe("/health/caught-up");
    }

    private Ready probe(String path) {
        HttpResponse<String> answer = send("GET", path, BodyPublishers.noBody());
        return new Ready(answer.statusCode(), answer.body().strip());
    }

    /** Has the broker copy its store; returns when that is done. */
    public void backup(Path directory) {
        String json = "{\"directory\":\"%s\"}".formatted(directory);
        HttpResponse<String> answer = send("POST", "/api/v1/backup", BodyPublishers.ofString(json));
        assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 299);
    }

    /** What the broker says of the cluster that it is in, as JSON. */
    public String cluster() {
        HttpResponse<String> answer = send("GET", "/api/v1/cluster", BodyPublishers.noBody());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private HttpResponse<String> send(String method, String path, BodyPublisher body) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(url() + path))
                        .timeout(Duration.ofSeconds(30))
                        .header("Content-Type", "application/json")
                        .method(method, body)
                        .build();
        return OwnerRequests.send(http, request);
    }

    @Override
    public void close() {
        http.close();
    }
}
