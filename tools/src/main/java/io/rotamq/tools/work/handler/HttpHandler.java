package io.rotamq.tools.work.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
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
import java.util.Deque;
import java.util.HexFormat;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Internal. POSTs each job to a URL, and maps the status of the answer to an outcome. */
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
    private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();
    private final EventLoopGroup loop;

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
        loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    }

    @Override
    public Outcome run(Job job) throws InterruptedException {
        Outcome noAnswer = null;
        HttpConnection reused = idleConnection();
        if (reused != null) {
            long start = System.nanoTime();
            try {
                return send(reused, job);
            } catch (IOException e) {
                noAnswer = noAnswer(e);
            }
            // After a quick failure, the server was probably closing the idle connection.
            if (System.nanoTime() - start > STALE_CONNECTION_TIME.toNanos()) {
                return noAnswer;
            }
        }
        HttpConnection fresh;
        try {
            fresh = HttpConnection.open(loop, address, tls);
        } catch (IOException e) {
            // A job that may have crashed the server must lose an attempt.
            return noAnswer != null
                    ? noAnswer
                    : new Outcome.Unavailable(
                            "cannot connect to "
                                    + authority
                                    + ": "
                                    + (e instanceof UnknownHostException
                                            ? "unknown host"
                                            : Connection.describe(e)));
        }
        try {
            return send(fresh, job);
        } catch (IOException e) {
            return noAnswer(e);
        }
    }

    @Override
    public boolean canStopJobs() {
        return false;
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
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

    private Outcome send(HttpConnection connection, Job job)
            throws IOException, InterruptedException {
        HttpConnection.Answer answer = connection.send(request(job));
        if (connection.isOpen()) {
            idle.push(new Idle(connection, System.nanoTime()));
        }
        return answer.status() / 100 == 2 ? new Outcome.Done() : failure(answer);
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

    private Outcome failure(HttpConnection.Answer answer) {
        int status = answer.status();
        String cause =
                ("HTTP " + status + " " + answer.body())
                        .replaceAll("[\\s\\p{Cc}\\p{Cf}]+", " ")
                        .strip();
        if (status == 401 || status == 403 || status == 407) {
            try {
                headers.reload();
                return new Outcome.Unavailable(
                        "the endpoint refuses the credentials: HTTP " + status);
            } catch (IllegalArgumentException e) {
                return new Outcome.Unavailable("HTTP " + status + ", and " + e.getMessage());
            }
        }
        if (status < 400) {
            return new Outcome.Unavailable(
                    "the endpoint redirects: HTTP " + status + "; give --http the final URL");
        }
        if (status == 408 || status == 429 || status >= 500) {
            return new Outcome.Retry(cause, RetryAfter.parse(answer.retryAfter(), Instant.now()));
        }
        return new Outcome.Dead(cause);
    }

    private static Outcome noAnswer(IOException failure) {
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
