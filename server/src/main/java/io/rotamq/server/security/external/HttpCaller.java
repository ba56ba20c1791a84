package io.rotamq.server.security.external;

import io.rotamq.formats.tls.PemReader;
import io.rotamq.server.config.settings.HttpSettings;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Makes blocking HTTP calls that are bounded in time and size and follow no redirect. Its errors
 * never quote a request, which may hold a password. The JDK ends the client's thread once this is
 * unreachable. Thread-safe.
 */
public final class HttpCaller {
    private final HttpClient http;
    private final Duration timeout;
    private final int maxBytes;

    /** Fails if {@code security.http.ca} cannot be used. */
    public HttpCaller(HttpSettings settings, int maxBytes) throws IOException {
        HttpClient.Builder builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .followRedirects(HttpClient.Redirect.NEVER);
        // The default pool starts a thread per call in progress, which would crowd out the shards.
        builder.executor(Thread::startVirtualThread);
        if (settings.ca() != null) {
            builder.sslContext(PemReader.trusting(settings.ca()));
        }
        this.http = builder.build();
        this.timeout = settings.timeout();
        this.maxBytes = maxBytes;
    }

    /** Parses the URL of the setting {@code key}; the message of a failure is for operators. */
    public static URI url(String key, String text) throws IOException {
        try {
            URI url = new URI(text);
            if (url.getHost() == null || !String.valueOf(url.getScheme()).matches("(?i)https?")) {
                throw new IOException(key + ": is not an HTTP or HTTPS URL with a valid host name");
            }
            if (url.getUserInfo() != null || url.getFragment() != null) {
                throw new IOException(
                        key + ": cannot have credentials before the host, or a fragment");
            }
            return url;
        } catch (URISyntaxException e) {
            throw new IOException(key + ": is not a URL: " + e.getReason(), e);
        }
    }

    /** Returns the response of any status. */
    public HttpResponse<byte[]> call(HttpRequest request) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            try {
                return send(request, deadline);
            } catch (ExecutionException first) {
                // The service may just have closed a pooled connection.
                return send(request, deadline);
            }
        } catch (ExecutionException e) {
            throw new IOException(describe(e.getCause()));
        } catch (TimeoutException e) {
            throw new IOException("no answer within " + timeout.toMillis() + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted");
        }
    }

    private HttpResponse<byte[]> send(HttpRequest request, long deadline)
            throws ExecutionException, TimeoutException, InterruptedException {
        Future<HttpResponse<byte[]>> response =
                http.sendAsync(
                        request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), maxBytes));
        try {
            return response.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } finally {
            response.cancel(true); // closes the connection of an unfinished exchange
        }
    }

    private String describe(@Nullable Throwable failure) {
        return switch (failure) {
            case ConnectException _ -> "cannot connect";
            case SSLException _ -> "TLS failed; see security.http.ca";
            case null, default ->
                    "the answer is incomplete, not HTTP, or larger than "
                            + maxBytes / 1024
                            + " KiB";
        };
    }
}
