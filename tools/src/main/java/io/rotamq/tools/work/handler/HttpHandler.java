package io.rotamq.tools.work.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.rotamq.tools.client.BrokerAddress;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.OptionValues;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * POSTs each job to a URL, and maps the status of the answer to an outcome. Requests share the
 * event loop with the connection to the broker, because a change of thread costs more than a
 * request. Only connecting and reading the header file, which block, happen elsewhere.
 */
public final class HttpHandler implements JobHandler {
    private static final Duration STALE_CONNECTION_TIME = Duration.ofSeconds(1);

    /** Firewalls forget idle connections silently, and a request on one would hang. */
    private static final Duration MAX_IDLE_TIME = Duration.ofSeconds(30);

    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final Pattern MEDIA_TYPE =
            Pattern.compile("[\\w.+-]{1,127}/[\\w.+-]{1,127}(?: *;[ -~]{0,255})?");

    private final String authority;
    private final String target;
    private final BrokerAddress address;
    private final RequestHeaders headers;
    private final @Nullable SslContext tls;
    private final Deque<Idle> idle = new ArrayDeque<>();

    private record Idle(HttpConnection connection, long since) {}

    /**
     * Throws IllegalArgumentException for an unusable URL or file.
     *
     * @param caFile null to trust the system's CA certificates
     */
    public HttpHandler(String url, RequestHeaders headers, @Nullable Path caFile) {
        URI parsed = parse(url);
        boolean secure = parsed.getScheme().equalsIgnoreCase("https");
        authority = parsed.getRawAuthority();
        target =
                (parsed.getRawPath().isEmpty() ? "/" : parsed.getRawPath())
                        + (parsed.getRawQuery() == null ? "" : "?" + parsed.getRawQuery());
        try {
            // URI finds no host in a name with an underscore, as containers have.
            address = BrokerAddress.parse(authority, secure ? 443 : 80);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--http: " + authority + " is not HOST[:PORT]", e);
        }
        OptionValues.require(secure || caFile == null, "--http-ca-file needs an https URL");
        this.headers = headers;
        tls = secure ? tlsContext(caFile) : null;
    }

    @Override
    public Execution start(Job job, EventLoop loop) {
        Call call = new Call(job, loop);
        call.guarded(call::begin);
        return new Execution(call.outcome, call::stop);
    }

    @Override
    public boolean canStopJobs() {
        return false;
    }

    /** One job's request, with the connection that it needs. Used on the event loop only. */
    private final class Call {
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        private final Job job;
        private final EventLoop loop;

        /** Ends what the call is waiting for. */
        private Runnable cancel = () -> {};

        Call(Job job, EventLoop loop) {
            this.job = job;
            this.loop = loop;
        }

        void begin() {
            HttpConnection reused = idleConnection();
            if (reused == null) {
                connect(null);
                return;
            }
            long start = System.nanoTime();
            send(
                    reused,
                    noAnswer -> {
                        // After a quick failure, the server was probably closing the idle
                        // connection.
                        if (System.nanoTime() - start > STALE_CONNECTION_TIME.toNanos()) {
                            outcome.complete(noAnswer);
                        } else {
                            connect(noAnswer);
                        }
                    });
        }

        void stop() {
            if (outcome.complete(Execution.STOPPED)) {
                cancel.run();
            }
        }

        void guarded(Runnable step) {
            try {
                step.run();
            } catch (RuntimeException e) {
                outcome.completeExceptionally(e);
            }
        }

        private void connect(@Nullable Outcome noAnswer) {
            Runnable blocking =
                    () -> {
                        try {
                            HttpConnection fresh = HttpConnection.open(loop, address, tls);
                            loop.execute(() -> guarded(() -> send(fresh, outcome::complete)));
                        } catch (IOException e) {
                            // A job that may have crashed the server must lose an attempt.
                            outcome.complete(noAnswer != null ? noAnswer : unreachable(e));
                        } catch (InterruptedException e) {
                            outcome.complete(Execution.STOPPED);
                        }
                    };
            cancel = Thread.startVirtualThread(() -> guarded(blocking))::interrupt;
        }

        private void send(HttpConnection connection, Consumer<Outcome> onNoAnswer) {
            if (outcome.isDone()) {
                connection.close();
                return;
            }
            cancel = connection::close;
            // In a later task, so that bytes that follow the answer cannot pass for the next one.
            connection
                    .send(request(job))
                    .whenCompleteAsync(
                            (answer, failure) ->
                                    guarded(
                                            () -> {
                                                if (outcome.isDone()) {
                                                    return;
                                                }
                                                if (failure == null) {
                                                    answered(connection, answer);
                                                } else {
                                                    onNoAnswer.accept(noAnswer(failure));
                                                }
                                            }),
                            loop);
        }

        private void answered(HttpConnection connection, HttpConnection.Answer answer) {
            cancel = () -> {};
            if (connection.isOpen()) {
                idle.push(new Idle(connection, System.nanoTime()));
            }
            int status = answer.status();
            if (status == 401 || status == 403 || status == 407) {
                Thread.startVirtualThread(() -> guarded(() -> outcome.complete(refused(status))));
            } else {
                outcome.complete(status / 100 == 2 ? new Outcome.Done() : failure(answer));
            }
        }
    }

    private @Nullable HttpConnection idleConnection() {
        for (Idle latest = idle.poll(); latest != null; latest = idle.poll()) {
            if (latest.connection().isOpen()
                    && System.nanoTime() - latest.since() < MAX_IDLE_TIME.toNanos()) {
                return latest.connection();
            }
            latest.connection().close();
        }
        return null;
    }

    private FullHttpRequest request(Job job) {
        FullHttpRequest request =
                new DefaultFullHttpRequest(
                        HttpVersion.HTTP_1_1,
                        HttpMethod.POST,
                        target,
                        Unpooled.wrappedBuffer(job.payload()));
        String type = job.metadata().get("content-type");
        HttpHeaders fields =
                request.headers()
                        .add("Host", authority)
                        .add("User-Agent", "rotamq-work")
                        .add(
                                "Content-Type",
                                type != null && MEDIA_TYPE.matcher(type).matches()
                                        ? type
                                        : "application/octet-stream")
                        .addInt("Content-Length", job.payload().length);
        job.metadata().forEach((name, value) -> fields.add("job-" + name, percentEncoded(value)));
        headers.values().forEach(fields::set);
        return request;
    }

    private Outcome refused(int status) {
        try {
            headers.reload();
            return new Outcome.Unavailable("the endpoint refuses the credentials: HTTP " + status);
        } catch (IllegalArgumentException e) {
            return new Outcome.Unavailable("HTTP " + status + ", and " + e.getMessage());
        }
    }

    private Outcome unreachable(IOException failure) {
        return new Outcome.Unavailable(
                "cannot connect to "
                        + authority
                        + ": "
                        + (failure instanceof UnknownHostException
                                ? "unknown host"
                                : Connection.describe(failure)));
    }

    private static Outcome failure(HttpConnection.Answer answer) {
        int status = answer.status();
        String cause =
                ("HTTP " + status + " " + answer.body())
                        .replaceAll("[\\s\\p{Cc}\\p{Cf}]+", " ")
                        .strip();
        if (status < 400) {
            return new Outcome.Unavailable(
                    "the endpoint redirects: HTTP " + status + "; give --http the final URL");
        }
        if (status == 408 || status == 429 || status >= 500) {
            return new Outcome.Retry(cause, RetryAfter.parse(answer.retryAfter(), Instant.now()));
        }
        return new Outcome.Dead(cause);
    }

    private static Outcome noAnswer(Throwable failure) {
        return new Outcome.Retry("no answer: " + Connection.describe(failure), null);
    }

    /** Every URL decoder restores the text, including those that read + as a space. */
    private static String percentEncoded(String text) {
        StringBuilder encoded = new StringBuilder(text.length());
        for (byte each : text.getBytes(UTF_8)) {
            if (each > ' ' && each < 0x7F && each != '%' && each != '+') {
                encoded.append((char) each);
            } else {
                HEX.toHexDigits(encoded.append('%'), each);
            }
        }
        return encoded.toString();
    }

    private static SslContext tlsContext(@Nullable Path caFile) {
        try {
            SslContextBuilder builder =
                    SslContextBuilder.forClient().endpointIdentificationAlgorithm("HTTPS");
            return (caFile == null ? builder : builder.trustManager(caFile.toFile())).build();
        } catch (SSLException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "cannot read certificates from "
                            + (caFile == null ? "the JDK" : "--http-ca-file " + caFile),
                    e);
        }
    }

    private static URI parse(String text) {
        String expectation = "--http must be a URL such as http://localhost:8000/jobs";
        try {
            URI url = new URI(new URI(text.strip()).toASCIIString());
            OptionValues.require(
                    url.getRawAuthority() != null
                            && String.valueOf(url.getScheme()).matches("(?i)https?"),
                    expectation);
            OptionValues.require(
                    !url.getRawAuthority().contains("@"),
                    "--http must not contain a login; send an Authorization header with"
                            + " --header-file");
            return url;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(expectation + ": " + e.getReason(), e);
        }
    }
}
