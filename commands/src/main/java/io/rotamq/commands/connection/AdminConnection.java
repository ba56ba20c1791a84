package io.rotamq.commands.connection;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends requests to the first of some admin ports that serves, and waits for a broker that is
 * starting. A request is repeated only if no broker can have acted on it. Exceptions have messages
 * for the operator. Used by one thread.
 */
public final class AdminConnection implements AutoCloseable {
    /** Includes the TLS handshake, which takes many seconds in a JVM that is short of CPU. */
    private static final Duration CONNECT = Duration.ofSeconds(20);

    private static final Duration PAUSE = Duration.ofMillis(200);

    /** A process that has just been started takes a moment to listen. */
    private static final Duration UNTIL_LISTENING = Duration.ofSeconds(5);

    private static final Duration UNTIL_STARTED = Duration.ofMinutes(2);
    private static final String STARTING = "the broker is starting";

    private final List<URI> addresses;
    private final String token;
    private final HttpClient http;
    private final Consumer<String> progress;
    private @Nullable Duration hurry;

    /**
     * An address did not take the request.
     *
     * @param patience how long that is worth waiting out
     * @param waiting what to say meanwhile
     */
    private record Obstacle(String message, Duration patience, String waiting) {
        Obstacle(String message) {
            this(message, Duration.ZERO, "");
        }
    }

    /**
     * @param token empty for none
     * @param tls null to trust the JVM's CA certificates
     * @param progress is told what the command waits for
     */
    public AdminConnection(
            List<URI> addresses,
            String token,
            @Nullable SSLContext tls,
            Consumer<String> progress) {
        HttpClient.Builder builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .proxy(HttpClient.Builder.NO_PROXY)
                        .connectTimeout(CONNECT);
        if (tls != null) {
            builder.sslContext(tls);
        } else if (addresses.stream().noneMatch(AdminAddress::isSecure)) {
            builder.sslContext(new NoTls()).sslParameters(new SSLParameters());
        }
        this.http = builder.build();
        this.addresses = new ArrayList<>(addresses);
        this.token = token;
        this.progress = progress;
    }

    /** The client insists on a context even for http, and a real one would load all of TLS. */
    private static final class NoTls extends SSLContext {
        NoTls() {
            super(null, null, "none");
        }
    }

    /** From now on it waits for no start, and only so long for each answer. */
    public void hurry(Duration limit) {
        hurry = limit;
    }

    /** The address that has answered last. */
    public URI address() {
        return addresses.getFirst();
    }

    public boolean hasToken() {
        return !token.isEmpty();
    }

    /** The caller closes the body. */
    public HttpResponse<InputStream> send(
            String method, String path, byte[] body, Duration patience) throws IOException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder()
                        .timeout(hurry == null ? patience : hurry)
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        if (hasToken()) {
            request.header("Authorization", "Bearer " + token);
        }
        try {
            return sendPatiently(request, path);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private HttpResponse<InputStream> sendPatiently(HttpRequest.Builder request, String path)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        String said = "";
        while (true) {
            List<Obstacle> obstacles = new ArrayList<>();
            for (int i = 0; i < addresses.size(); i++) {
                URI base = addresses.get(i);
                HttpResponse<InputStream> response =
                        sendAsOwner(request.copy().uri(URI.create(base + path)), base, obstacles);
                if (response != null) {
                    Collections.rotate(addresses, -i);
                    return response;
                }
            }
            Obstacle best =
                    Collections.max(obstacles, (a, b) -> a.patience().compareTo(b.patience()));
            if (hurry != null || System.nanoTime() - start >= best.patience().toNanos()) {
                throw new IOException(
                        obstacles.stream()
                                .map(Obstacle::message)
                                .collect(Collectors.joining("; ")));
            }
            if (!best.waiting().equals(said)) {
                said = best.waiting();
                progress.accept(said);
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /**
     * Without a token, repeats a refused request with that of the broker's owner. Each request has
     * its own {@link OwnerProof}, as another program may have the port by the next one.
     */
    private @Nullable HttpResponse<InputStream> sendAsOwner(
            HttpRequest.Builder request, URI base, List<Obstacle> obstacles)
            throws IOException, InterruptedException {
        if (hasToken()) {
            return sendOnce(request.build(), base, obstacles);
        }
        String challenge = OwnerProof.newChallenge();
        request.header(OwnerProof.CHALLENGE_HEADER, challenge);
        HttpResponse<InputStream> response = sendOnce(request.build(), base, obstacles);
        if (response == null || response.statusCode() != 401) {
            return response;
        }
        String proof = response.headers().firstValue(OwnerProof.PROOF_HEADER).orElse("");
        Optional<String> own = OwnerProof.verify(proof, challenge, base);
        if (own.isEmpty()) {
            return response;
        }
        var _ = errorOf(response); // frees the connection for the next request
        return sendOnce(
                request.header("Authorization", "Bearer " + own.get()).build(), base, obstacles);
    }

    /** Null if it adds an obstacle. */
    private @Nullable HttpResponse<InputStream> sendOnce(
            HttpRequest request, URI base, List<Obstacle> obstacles)
            throws IOException, InterruptedException {
        try {
            HttpResponse<InputStream> response = http.send(request, BodyHandlers.ofInputStream());
            if (response.headers().firstValue("Retry-After").isEmpty()) {
                return response;
            }
            String error = errorOf(response);
            boolean starting = error.startsWith(STARTING);
            obstacles.add(
                    new Obstacle(
                            error,
                            starting ? UNTIL_STARTED : Duration.ZERO,
                            "waiting for " + base + ": " + error));
        } catch (ConnectException | HttpConnectTimeoutException | SSLHandshakeException e) {
            obstacles.add(unreachable(base, e));
        } catch (IOException e) {
            throw new IOException(describe(base, e), e);
        }
        return null;
    }

    private static String errorOf(HttpResponse<InputStream> response) throws IOException {
        String status = "HTTP status " + response.statusCode();
        try (InputStream body = response.body()) {
            return JsonMapper.shared().readTree(body).path("error").asString(status);
        } catch (JacksonException e) {
            return status;
        }
    }

    private static Obstacle unreachable(URI base, IOException failure) {
        if (!(failure instanceof ConnectException)) {
            return new Obstacle(describe(base, failure));
        }
        if (isUnknownHost(failure)) {
            return new Obstacle("unknown host " + base.getHost());
        }
        return new Obstacle(
                "nothing answers at " + base + ": is the broker running there?",
                UNTIL_LISTENING,
                "waiting for a broker at " + base);
    }

    private static String describe(URI base, IOException failure) {
        String cause = String.valueOf(failure.getMessage());
        if (failure instanceof HttpTimeoutException) {
            return "no answer from " + base + " in time";
        }
        if (failure instanceof SSLException) {
            return cause.contains("plaintext")
                    ? "this port does not use https: add --admin http://" + base.getAuthority()
                    : "TLS with %s failed: %s; for a private CA, pass --ca-file"
                            .formatted(base, cause);
        }
        // The first bytes of a TLS alert, where the status line should be.
        if (cause.contains("\u0015\u0003") && !AdminAddress.isSecure(base)) {
            return "this port needs https: add --config with the broker's rotamq.yaml, or --admin https://%s --ca-file CA.pem. rotamq context add saves that for all commands"
                    .formatted(base.getAuthority());
        }
        return "no answer from " + base + ": " + cause;
    }

    private static boolean isUnknownHost(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof UnresolvedAddressException
                || (cause != null && isUnknownHost(cause));
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
