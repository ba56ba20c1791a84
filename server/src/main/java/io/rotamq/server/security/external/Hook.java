package io.rotamq.server.security.external;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.api.http.RequestTarget;
import io.rotamq.config.settings.HttpSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * One HTTP hook with EMQX 5's responses. Each call has a virtual thread, and waits in order for one
 * of {@code max-concurrent} turns. Thread-safe.
 */
final class Hook {
    private static final int MAX_BYTES = 64 * 1024;
    private static final JsonMapper JSON =
            JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

    private final RequestTemplate template;
    private final HttpCaller http;
    private final Semaphore turns;
    private final Duration timeout;

    /** What the service said. */
    sealed interface Reply {
        record Allow(JsonNode body) implements Reply {}

        record Deny() implements Reply {}

        /** It leaves the decision to others; {@code how} is for the log. */
        record Ignore(String how) implements Reply {}

        /** It is down, slow or unintelligible. */
        record Failure(String cause) implements Reply {}
    }

    Hook(HttpSettings.Hook hook, HttpSettings settings, List<String> placeholders)
            throws IOException {
        this.template = new RequestTemplate(hook, placeholders);
        this.http = new HttpCaller(settings, MAX_BYTES);
        this.turns = new Semaphore(settings.maxConcurrent(), true);
        this.timeout = settings.timeout();
    }

    /** Replies exactly once, on another thread. */
    void call(Map<String, String> values, BooleanSupplier wanted, Consumer<Reply> then) {
        Thread.ofVirtual().name("rotamq-hook").start(() -> then.accept(callInTurn(values, wanted)));
    }

    private Reply callInTurn(Map<String, String> values, BooleanSupplier wanted) {
        try {
            if (!turns.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                return new Reply.Failure("too many calls wait; see security.http.max-concurrent");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Reply.Failure("interrupted");
        }
        try {
            if (!wanted.getAsBoolean()) {
                return new Reply.Failure("the client has gone");
            }
            HttpCaller.Request request = template.request(values);
            return request == null ? new Reply.Deny() : read(http.call(request));
        } catch (IOException e) {
            return new Reply.Failure(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) { // the end of this thread; the message may quote a password
            return new Reply.Failure(e.getClass().getSimpleName());
        } finally {
            turns.release();
        }
    }

    private static Reply read(HttpCaller.Response response) throws IOException {
        int status = response.status();
        if (status == 204) {
            return new Reply.Allow(JSON.createObjectNode());
        }
        if (status != 200) {
            boolean declined = status / 100 == 4 && status != 408 && status != 429;
            return declined
                    ? new Reply.Ignore("status " + status)
                    : new Reply.Failure("status " + status);
        }
        JsonNode body = body(response);
        return switch (body.hasNonNull("result") ? body.path("result").stringValue("") : "ignore") {
            case "allow" -> new Reply.Allow(body);
            case "ignore" -> new Reply.Ignore("its result is not allow");
            default -> new Reply.Deny(); // "DENY" or false must not leave it to a wider rule
        };
    }

    private static JsonNode body(HttpCaller.Response response) throws IOException {
        String problem = "the answer is not a JSON object or a form";
        try {
            if (response.contentType().startsWith(RequestTemplate.FORM)) {
                return form(new String(response.body(), UTF_8));
            }
            if (JSON.readTree(response.body()) instanceof ObjectNode object) {
                return object;
            }
            throw new IOException(problem);
        } catch (JacksonException | IllegalArgumentException quotesTheBody) {
            throw new IOException(problem);
        }
    }

    private static JsonNode form(String text) {
        ObjectNode fields = JSON.createObjectNode();
        RequestTarget.decodeForm(text.strip())
                .forEach((name, values) -> fields.put(name, values.getLast()));
        return fields;
    }
}
