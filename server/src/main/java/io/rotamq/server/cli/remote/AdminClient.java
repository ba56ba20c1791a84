package io.rotamq.server.cli.remote;

import io.rotamq.mqtt.Internal;
import io.rotamq.server.cli.terminal.ExitStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The HTTP client for a running broker's admin port. */
@Internal
public final class AdminClient implements AutoCloseable {
    private static final Duration CONNECT = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final HttpClient http;
    private final String token;
    private final URI base;
    private final Set<String> warnings = new LinkedHashSet<>();

    /**
     * @param token empty for none
     * @param tls null to trust the JVM's CA certificates
     */
    AdminClient(URI base, String token, @Nullable SSLContext tls) {
        HttpClient.Builder builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .proxy(HttpClient.Builder.NO_PROXY)
                        .connectTimeout(CONNECT);
        this.http = (tls == null ? builder : builder.sslContext(tls)).build();
        this.token = token;
        this.base = base;
    }

    /** A request failed. Stackless; {@link #status()} is the exit status. */
    public static final class Failed extends Exception {
        private static final long serialVersionUID = 1L;
        private final int status;

        /** 0 without a response. */
        private final int httpStatus;

        public Failed(String message, int status) {
            this(message, status, 0);
        }

        private Failed(String message, int status, int httpStatus) {
            super(message, null, false, false);
            this.status = status;
            this.httpStatus = httpStatus;
        }

        /** Whether the broker does not serve the route to this caller. */
        boolean isForbidden() {
            return httpStatus == 403;
        }

        /** Whether the broker has said that it changed nothing. */
        public boolean isRefusal() {
            return httpStatus / 100 == 4;
        }

        public int status() {
            return status;
        }
    }

    /** The warnings in the answers so far. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    public JsonNode get(String path, Map<String, String> parameters) throws Failed {
        return ask("GET", path + query(parameters), BodyPublishers.noBody());
    }

    public JsonNode patch(String path, Map<String, ?> object) throws Failed {
        return ask("PATCH", path, BodyPublishers.ofByteArray(JSON.writeValueAsBytes(object)));
    }

    public JsonNode post(String path, Map<String, ?> object) throws Failed {
        return ask("POST", path, BodyPublishers.ofByteArray(JSON.writeValueAsBytes(object)));
    }

    /** For an operation that may take longer than others. */
    JsonNode post(String path, Map<String, ?> object, Duration patience) throws Failed {
        BodyPublisher body = BodyPublishers.ofByteArray(JSON.writeValueAsBytes(object));
        HttpResponse<byte[]> response =
                send("POST", path, body, BodyHandlers.ofByteArray(), patience);
        return answer(response.statusCode(), response.body());
    }

    public JsonNode delete(String path, Map<String, String> parameters) throws Failed {
        return ask("DELETE", path + query(parameters), BodyPublishers.noBody());
    }

    /**
     * Posts a request whose answer is JSON lines, and passes them on while {@code next} says so.
     *
     * @return false if the answer ended first
     */
    public boolean follow(String path, Map<String, ?> object, Predicate<JsonNode> next)
            throws Failed {
        BodyPublisher body = BodyPublishers.ofByteArray(JSON.writeValueAsBytes(object));
        HttpResponse<Stream<String>> response =
                send("POST", path, body, BodyHandlers.ofLines(), PATIENCE);
        try (Stream<String> lines = response.body()) {
            if (response.statusCode() != 200) {
                answer(
                        response.statusCode(),
                        lines.collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8));
            }
            return !lines.filter(line -> !line.isEmpty()).map(JSON::readTree).allMatch(next);
        } catch (UncheckedIOException | JacksonException e) {
            throw failed("the connection to " + base + " was lost");
        }
    }

    private JsonNode ask(String method, String path, BodyPublisher body) throws Failed {
        HttpResponse<byte[]> response =
                send(method, path, body, BodyHandlers.ofByteArray(), PATIENCE);
        return answer(response.statusCode(), response.body());
    }

    private <T> HttpResponse<T> send(
            String method,
            String path,
            BodyPublisher body,
            HttpResponse.BodyHandler<T> handler,
            Duration patience)
            throws Failed {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(base + path))
                        .timeout(patience)
                        .header("Content-Type", "application/json")
                        .method(method, body);
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        try {
            return http.send(request.build(), handler);
        } catch (ConnectException e) {
            if (isUnknownHost(e)) {
                throw failed("unknown host " + base.getHost());
            }
            throw failed("nothing answers at " + base + ": is the broker running there?");
        } catch (HttpTimeoutException e) {
            throw failed("no answer from " + base + " in time");
        } catch (SSLException e) {
            throw failed(
                    "TLS with "
                            + base
                            + " failed: "
                            + e.getMessage()
                            + "; for a private CA, pass --ca-file");
        } catch (IOException e) {
            throw failed("no answer from " + base + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed("interrupted");
        }
    }

    private JsonNode answer(int status, byte[] body) throws Failed {
        JsonNode json;
        try {
            json = JSON.readTree(body);
        } catch (JacksonException e) {
            throw failed("what answers at " + base + " is not the admin port of a broker");
        }
        if (status == 200) {
            json.path("warnings").values().forEach(each -> warnings.add(each.asString("")));
            json.path("unreachable")
                    .values()
                    .forEach(
                            node ->
                                    warnings.add(
                                            "node "
                                                    + node.asString("")
                                                    + " did not reply; the result does not cover"
                                                    + " it"));
            return json;
        }
        String problem = json.path("error").asString("HTTP status " + status);
        if (status == 401 && token.isEmpty()) {
            throw failed("the broker requires a token: set ROTAMQ_TOKEN or pass --token-file");
        }
        boolean wrongUsage = status == 400;
        throw new Failed(problem, wrongUsage ? ExitStatus.USAGE : ExitStatus.FAILED, status);
    }

    private static boolean isUnknownHost(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof UnresolvedAddressException
                || (cause != null && isUnknownHost(cause));
    }

    private static Failed failed(String message) {
        return new Failed(message, ExitStatus.FAILED);
    }

    static String query(Map<String, String> parameters) {
        return parameters.isEmpty()
                ? ""
                : parameters.entrySet().stream()
                        .map(each -> each.getKey() + "=" + encoded(each.getValue()))
                        .collect(Collectors.joining("&", "?", ""));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Override
    public void close() {
        http.close();
    }
}
