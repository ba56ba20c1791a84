package io.rotamq.commands.remote;

import io.rotamq.commands.connection.AdminConnection;
import io.rotamq.commands.terminal.ExitStatus;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The HTTP client for a running broker's admin port. */
public final class AdminClient implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final JsonMapper JSON = JsonMapper.shared();

    private static final byte[] NO_BODY = new byte[0];

    private final AdminConnection connection;
    private final Set<String> warnings = new LinkedHashSet<>();

    public AdminClient(AdminConnection connection) {
        this.connection = connection;
    }

    /** A request failed. Stackless; {@link #status()} is the exit status. */
    public static final class Failed extends Exception {
        private static final long serialVersionUID = 1L;
        private final int status;

        /** 0 without a response. */
        private final int httpStatus;

        /** The body of the response. */
        private final transient JsonNode problem;

        public Failed(String message, int status) {
            this(message, status, 0, JSON.missingNode());
        }

        JsonNode problem() {
            return problem;
        }

        private Failed(String message, int status, int httpStatus, JsonNode problem) {
            super(message, null, false, false);
            this.problem = problem;
            this.status = status;
            this.httpStatus = httpStatus;
        }

        /** Whether the broker does not serve the route to this caller. */
        public boolean isForbidden() {
            return httpStatus == 403;
        }

        public boolean isConflict() {
            return httpStatus == 409;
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
        return ask("GET", path + query(parameters), NO_BODY);
    }

    public JsonNode patch(String path, Map<String, ?> object) throws Failed {
        return ask("PATCH", path, JSON.writeValueAsBytes(object));
    }

    public JsonNode post(String path, Map<String, ?> object) throws Failed {
        return ask("POST", path, JSON.writeValueAsBytes(object));
    }

    /** For an operation that may take longer than others. */
    public JsonNode post(String path, Map<String, ?> object, Duration patience) throws Failed {
        return answer(send("POST", path, JSON.writeValueAsBytes(object), patience));
    }

    public JsonNode delete(String path, Map<String, String> parameters) throws Failed {
        return ask("DELETE", path + query(parameters), NO_BODY);
    }

    /**
     * Posts a request whose answer is JSON lines, and passes them on while {@code next} says so.
     *
     * @return false if the answer ended first
     */
    public boolean follow(String path, Map<String, ?> object, Predicate<JsonNode> next)
            throws Failed {
        InputStream body = open(path, object, PATIENCE).body();
        try (BufferedReader reader =
                new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            return !reader.lines()
                    .filter(line -> !line.isEmpty())
                    .map(JSON::readTree)
                    .allMatch(next);
        } catch (IOException | UncheckedIOException | JacksonException e) {
            throw lost();
        }
    }

    /** Posts a request whose answer is long. The caller closes its body. */
    public HttpResponse<InputStream> open(String path, Map<String, ?> object, Duration patience)
            throws Failed {
        HttpResponse<InputStream> response =
                send("POST", path, JSON.writeValueAsBytes(object), patience);
        if (response.statusCode() != 200) {
            answer(response);
        }
        return response;
    }

    private JsonNode ask(String method, String path, byte[] body) throws Failed {
        return answer(send(method, path, body, PATIENCE));
    }

    private HttpResponse<InputStream> send(
            String method, String path, byte[] body, Duration patience) throws Failed {
        try {
            return connection.send(method, path, body, patience);
        } catch (IOException e) {
            throw failed(String.valueOf(e.getMessage()));
        }
    }

    private Failed lost() {
        return failed("the connection to " + connection.address() + " was lost");
    }

    private JsonNode answer(HttpResponse<InputStream> response) throws Failed {
        int status = response.statusCode();
        JsonNode json;
        try (InputStream body = response.body()) {
            json = JSON.readTree(body.readAllBytes());
        } catch (IOException e) {
            throw lost();
        } catch (JacksonException e) {
            throw failed(
                    "what answers at "
                            + connection.address()
                            + " is not the admin port of a broker");
        }
        if (status == 200) {
            json.path("warnings").values().forEach(each -> warnings.add(each.asString("")));
            json.path("unreachable")
                    .values()
                    .forEach(node ->
                            warnings.add(
                                    "node "
                                            + node.asString("")
                                            + " did not reply; the result does not cover"
                                            + " it"));
            return json;
        }
        String problem = json.path("error").asString("HTTP status " + status);
        if (status == 401 && !connection.hasToken()) {
            throw failed("the broker requires a token: set ROTAMQ_TOKEN or pass --token-file");
        }
        boolean wrongUsage = status == 400;
        throw new Failed(problem, wrongUsage ? ExitStatus.USAGE : ExitStatus.FAILED, status, json);
    }

    private static Failed failed(String message) {
        return new Failed(message, ExitStatus.FAILED);
    }

    public static String query(Map<String, String> parameters) {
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
        connection.close();
    }
}
