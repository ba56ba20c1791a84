package io.rotamq.runner.handler;

import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.rotamq.tools.client.BrokerAddress;
import io.rotamq.tools.client.ClientTls;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.OptionValues;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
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

    private static final String USE_PLAIN = "write http:// in --http, or give its port for https";

    /** Another connection may reach the right server. */
    private static final int MISDIRECTED = 421;

    /** {@link JobHeaders} and {@link RequestHeaders} give only valid names and values. */
    private static final HttpHeadersFactory UNCHECKED =
            DefaultHttpHeadersFactory.headersFactory().withValidation(false);

    private final String authority;
    private final String target;
    private final BrokerAddress address;
    private final RequestHeaders headers;
    private final @Nullable SslContext tls;
    private final int maxHeaderBytes;
    private final Function<List<Job>, Job> input;
    private final Consumer<String> log;
    private final Deque<Idle> idle = new ArrayDeque<>();

    private record Idle(HttpConnection connection, long since) {}

    /**
     * Throws IllegalArgumentException for an unusable URL or file.
     *
     * @param caFile null to trust the system's CA certificates
     * @param maxHeaderBytes the limit on the values of a job's own headers
     * @param input makes the jobs of a run into the one that the endpoint gets
     */
    public HttpHandler(
            String url,
            RequestHeaders headers,
            @Nullable Path caFile,
            int maxHeaderBytes,
            Function<List<Job>, Job> input,
            Consumer<String> log) {
        this.input = input;
        this.maxHeaderBytes = maxHeaderBytes;
        this.log = log;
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
    public Execution start(List<Job> jobs, EventLoop loop) {
        Call call = new Call(input.apply(jobs), loop);
        call.guarded(call::begin);
        return new Execution(call.outcome, call::stop, () -> "");
    }

    @Override
    public @Nullable String probe(EventLoop loop) throws InterruptedException {
        try {
            HttpConnection.open(loop, address, tls).close();
            return null;
        } catch (IOException e) {
            return unreachable(e);
        }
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
                        // After a quick, silent failure, the server was probably closing the idle
                        // connection.
                        if (reused.hasReplied()
                                || System.nanoTime() - start > STALE_CONNECTION_TIME.toNanos()) {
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
                            loop.execute(() -> guarded(() -> sendFirst(fresh)));
                        } catch (IOException e) {
                            // A job that may have crashed the server must lose an attempt.
                            outcome.complete(
                                    noAnswer != null
                                            ? noAnswer
                                            : new Outcome.Unavailable(unreachable(e)));
                        } catch (InterruptedException e) {
                            outcome.complete(Execution.STOPPED);
                        }
                    };
            cancel = Thread.startVirtualThread(() -> guarded(blocking))::interrupt;
        }

        private void sendFirst(HttpConnection fresh) {
            send(
                    fresh,
                    noAnswer ->
                            outcome.complete(
                                    fresh.wasAskedForCertificate() && !fresh.hasReplied()
                                            ? Outcome.Ambiguous.likelyHandlersFault(
                                                    "TLS failed: "
                                                            + authority
                                                            + " demands a client certificate")
                                            : noAnswer));
        }

        private void send(HttpConnection connection, Consumer<Outcome> onNoAnswer) {
            if (outcome.isDone()) {
                connection.close();
                return;
            }
            cancel = connection::close;
            // In a later task, so that bytes that follow the answer cannot pass for the next one.
            connection
                    .send(
                            request(job),
                            Math.max(HttpOutcomes.QUOTED_BYTES, job.maxOutputBytes() + 1))
                    .whenCompleteAsync(
                            (answer, failure) ->
                                    guarded(() -> {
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
            int status = answer.status();
            if (status == MISDIRECTED) {
                connection.close();
            } else if (connection.isOpen()) {
                idle.push(new Idle(connection, System.nanoTime()));
            }
            if (status == 401 || status == 403 || status == 407) {
                Thread.startVirtualThread(() -> guarded(() -> outcome.complete(refused(status))));
            } else {
                outcome.complete(HttpOutcomes.of(answer, job));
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

    private HttpConnection.Request request(Job job) {
        HttpHeaders fields =
                UNCHECKED
                        .newHeaders()
                        .add("Host", authority)
                        .add("User-Agent", "rotamq-work")
                        .addInt("Content-Length", job.payload().length);
        List<String> incomplete = JobHeaders.add(job, maxHeaderBytes, fields);
        if (!incomplete.isEmpty()) {
            log.accept(
                    "headers of %.200s exceed --max-header-size; left out, in whole or part: %s"
                            .formatted(job.metadata().get("topic"), String.join(", ", incomplete)));
        }
        headers.values().forEach(fields::set);
        return new HttpConnection.Request(target, fields, job.payload());
    }

    private Outcome refused(int status) {
        try {
            headers.reload();
            return Outcome.Ambiguous.likelyHandlersFault(
                    "the endpoint refuses the credentials: HTTP " + status);
        } catch (IllegalArgumentException e) {
            return Outcome.Ambiguous.likelyHandlersFault(
                    "HTTP " + status + ", and " + e.getMessage());
        }
    }

    private String unreachable(IOException failure) {
        String cause =
                switch (Objects.requireNonNullElse(failure.getCause(), failure)) {
                    case UnknownHostException _ -> "unknown host";
                    case NotSslRecordException _ -> "it answers without TLS; " + USE_PLAIN;
                    // A plain server waits for the end of a request line, or hangs up.
                    case SslHandshakeTimeoutException _, ClosedChannelException _ ->
                            "it does not answer the TLS handshake; if it has no TLS, " + USE_PLAIN;
                    default -> Connection.describe(failure);
                };
        return "cannot connect to " + authority + ": " + cause;
    }

    /** A proxy or a container's published port accepts connections while the endpoint is down. */
    private static Outcome noAnswer(Throwable failure) {
        return Outcome.Ambiguous.likelyJobsFault(
                "no answer: " + Connection.describe(failure), null);
    }

    private static SslContext tlsContext(@Nullable Path caFile) {
        try {
            return ClientTls.context(caFile, null);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot read certificates from "
                            + (caFile == null ? "the JDK" : "--http-ca-file")
                            + ": "
                            + e.getMessage(),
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
