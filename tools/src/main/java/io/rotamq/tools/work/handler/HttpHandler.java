package io.rotamq.tools.work.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.tools.client.Connection;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Internal. POSTs each job to a URL, and maps the status of the answer to an outcome. */
public final class HttpHandler implements JobHandler {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration STALE_CONNECTION_TIME = Duration.ofSeconds(1);
    private static final int QUOTED_BYTES = 200;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final Pattern MEDIA_TYPE =
            Pattern.compile("[\\w.+-]{1,127}/[\\w.+-]{1,127}(?: *;[ -~]{0,255})?");

    private final URI url;
    private final RequestHeaders headers;
    private final HttpClient client;

    /**
     * Throws IllegalArgumentException for an unusable URL.
     *
     * @param tls null to trust the system's CA certificates
     */
    public HttpHandler(String url, RequestHeaders headers, @Nullable SSLContext tls) {
        this.url = parse(url);
        this.headers = headers;
        // The client's own tasks never block, and a pool would add two thread switches to each.
        HttpClient.Builder builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(CONNECT_TIMEOUT)
                        .executor(Runnable::run);
        client = (tls == null ? builder : builder.sslContext(tls)).build();
    }

    @Override
    public Outcome run(Job job) throws InterruptedException {
        HttpRequest request = request(job);
        long start = System.nanoTime();
        try {
            return send(request);
        } catch (IOException e) {
            Outcome noAnswer = new Outcome.Retry("no answer: " + Connection.describe(e), null);
            return System.nanoTime() - start < STALE_CONNECTION_TIME.toNanos()
                    ? sendAgain(request, noAnswer)
                    : noAnswer;
        }
    }

    @Override
    public boolean canStopJobs() {
        return false;
    }

    @Override
    public void close() {
        client.shutdownNow();
    }

    private Outcome send(HttpRequest request) throws IOException, InterruptedException {
        try {
            HttpResponse<InputStream> response =
                    client.send(
                            request,
                            info ->
                                    info.statusCode() / 100 == 2
                                            ? BodySubscribers.replacing(
                                                    InputStream.nullInputStream())
                                            : BodySubscribers.ofInputStream());
            return response.statusCode() / 100 == 2 ? new Outcome.Done() : failure(response);
        } catch (ConnectException | HttpConnectTimeoutException | SSLHandshakeException e) {
            return new Outcome.Unavailable(
                    "cannot connect to " + url.getAuthority() + ": " + describe(e));
        }
    }

    /**
     * The client may have reused a connection that the server was closing, as HTTP/1.0 servers do
     * after every answer. But if the server is gone now, the job may have crashed it, and must lose
     * an attempt.
     */
    private Outcome sendAgain(HttpRequest request, Outcome noAnswer) throws InterruptedException {
        try {
            Outcome second = send(request);
            return second instanceof Outcome.Unavailable ? noAnswer : second;
        } catch (IOException e) {
            return noAnswer;
        }
    }

    private HttpRequest request(Job job) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(url)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(job.payload()));
        job.metadata()
                .forEach((name, value) -> request.header("job-" + name, percentEncoded(value)));
        String type = job.metadata().get("content-type");
        request.header(
                "Content-Type",
                type != null && MEDIA_TYPE.matcher(type).matches()
                        ? type
                        : "application/octet-stream");
        request.header("User-Agent", "rotamq-work");
        headers.values().forEach(request::setHeader);
        return request.build();
    }

    private Outcome failure(HttpResponse<InputStream> response) {
        int status = response.statusCode();
        String cause = ("HTTP " + status + " " + beginning(response.body())).strip();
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
            return new Outcome.Retry(
                    cause,
                    RetryAfter.parse(
                            response.headers().firstValue("Retry-After").orElse(""),
                            Instant.now()));
        }
        return new Outcome.Dead(cause);
    }

    private static String beginning(InputStream body) {
        try (body) {
            return new String(body.readNBytes(QUOTED_BYTES), UTF_8)
                    .replaceAll("[\\s\\p{Cc}\\p{Cf}]+", " ");
        } catch (IOException e) {
            return ""; // The status decides; the body only explains.
        }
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

    /** The JDK's client gives these failures no message. */
    private static String describe(IOException failure) {
        String root = Connection.describe(failure);
        return switch (root) {
            case "UnresolvedAddressException" -> "unknown host";
            case "ClosedChannelException", "ConnectException" -> "connection refused";
            default -> root;
        };
    }

    private static URI parse(String text) {
        String expectation = "--http must be a URL such as http://localhost:8000/jobs";
        try {
            URI url = new URI(text.strip());
            if (url.getHost() == null
                    || url.getPort() > 65_535
                    || !String.valueOf(url.getScheme()).matches("(?i)https?")) {
                throw new IllegalArgumentException(
                        expectation + (text.contains("_") ? ", with no _ in its host name" : ""));
            }
            if (url.getUserInfo() != null) {
                throw new IllegalArgumentException(
                        "--http must not contain a login; send an Authorization header with"
                                + " --header-file");
            }
            return url;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(expectation + ": " + e.getReason(), e);
        }
    }
}
