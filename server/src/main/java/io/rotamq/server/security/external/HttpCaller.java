package io.rotamq.server.security.external;

import io.rotamq.config.settings.HttpSettings;
import io.rotamq.formats.tls.PemReader;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.client5.http.io.HttpClientConnectionManager;
import org.apache.hc.client5.http.ssl.ClientTlsStrategyBuilder;
import org.apache.hc.client5.http.ssl.DefaultHostnameVerifier;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.ssl.SSLContexts;
import org.apache.hc.core5.util.TimeValue;
import org.jspecify.annotations.Nullable;

/**
 * Makes blocking HTTP calls that are bounded in time and size and follow no redirect. Its errors
 * never quote a request, which may hold a password. Its connections close once it is unreachable.
 * Thread-safe.
 *
 * <p>The JDK's client would refuse host names with an underscore, which Compose gives its services,
 * a {@code Host} header, and a 204 with a length.
 */
public final class HttpCaller {
    private static final Cleaner CLEANER = Cleaner.create();
    private static final Pattern AUTHORITY = Pattern.compile("[\\w-][\\w.-]*(:\\d{1,5})?");
    private static final Http1Config HEADER_LIMITS =
            Http1Config.custom().setMaxLineLength(32 * 1024).setMaxHeaderCount(200).build();

    private final CloseableHttpClient pooled;
    private final CloseableHttpClient unpooled;
    private final Duration timeout;
    private final int maxBytes;

    /** A POST if it has a body, and otherwise a GET. */
    public record Request(URI uri, Map<String, String> headers, @Nullable String body) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Response(int status, String contentType, byte[] body) {}

    /** Fails if {@code security.http.ca} cannot be used. */
    public HttpCaller(HttpSettings settings, int maxBytes) throws IOException {
        this.pooled = closedWithThis(builder(settings));
        this.unpooled =
                closedWithThis(builder(settings).setConnectionReuseStrategy((_, _, _) -> false));
        this.timeout = settings.timeout();
        this.maxBytes = maxBytes;
    }

    private CloseableHttpClient closedWithThis(HttpClientBuilder builder) {
        CloseableHttpClient client = builder.build();
        CLEANER.register(this, () -> client.close(CloseMode.IMMEDIATE));
        return client;
    }

    private static HttpClientBuilder builder(HttpSettings settings) throws IOException {
        return HttpClients.custom()
                .setConnectionManager(connections(settings))
                .setRoutePlanner(new SystemDefaultRoutePlanner(ProxySelector.getDefault()))
                .setDefaultRequestConfig(
                        RequestConfig.custom()
                                .setProtocolUpgradeEnabled(false)
                                .setAuthenticationEnabled(false)
                                .build())
                .setUserAgent("RotaMQ")
                .disableRedirectHandling()
                .disableAutomaticRetries()
                .disableCookieManagement()
                .disableContentCompression()
                .disableConnectionState();
    }

    private static HttpClientConnectionManager connections(HttpSettings settings)
            throws IOException {
        SSLContext tls =
                settings.ca() == null
                        ? SSLContexts.createDefault()
                        : PemReader.trusting(settings.ca());
        return PoolingHttpClientConnectionManagerBuilder.create()
                .setTlsSocketStrategy(
                        ClientTlsStrategyBuilder.create()
                                .setSslContext(tls)
                                // Java's security settings decide, as for all other connections.
                                .setCiphers(tls.getDefaultSSLParameters().getCipherSuites())
                                // The JDK's check refuses underscores.
                                .setHostVerificationPolicy(HostnameVerificationPolicy.CLIENT)
                                .setHostnameVerifier(new DefaultHostnameVerifier())
                                .buildClassic())
                .setConnectionFactory(
                        ManagedHttpClientConnectionFactory.builder()
                                .http1Config(HEADER_LIMITS)
                                .build())
                .setDefaultConnectionConfig(
                        ConnectionConfig.custom()
                                .setValidateAfterInactivity(TimeValue.ofMilliseconds(100))
                                .build())
                .setMaxConnPerRoute(settings.maxConcurrent())
                .setMaxConnTotal(settings.maxConcurrent())
                .build();
    }

    /** Parses the URL of the setting {@code key}; the message of a failure is for operators. */
    public static URI url(String key, String text) throws IOException {
        try {
            URI url = new URI(text);
            String authority = Objects.requireNonNullElse(url.getRawAuthority(), "");
            if (authority.contains("@") || url.getFragment() != null) {
                throw new IOException(
                        key + ": cannot have credentials before the host, or a fragment");
            }
            boolean hasHost = url.getHost() != null || AUTHORITY.matcher(authority).matches();
            if (!hasHost || !String.valueOf(url.getScheme()).matches("(?i)https?")) {
                throw new IOException(key + ": is not an HTTP or HTTPS URL with a valid host name");
            }
            return url;
        } catch (URISyntaxException e) {
            throw new IOException(key + ": is not a URL: " + e.getReason(), e);
        }
    }

    /** Returns the response of any status. */
    public Response call(Request request) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            try {
                return send(pooled, request, deadline);
            } catch (ExecutionException first) {
                // The service may just have closed a pooled connection, and the others too.
                return send(unpooled, request, deadline);
            }
        } catch (ExecutionException e) {
            throw new IOException(describe(e.getCause()));
        } catch (TimeoutException e) {
            throw new IOException("no answer within " + timeout.toMillis() + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted");
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    /**
     * On a thread of its own, so that one deadline covers the look-up, the handshake and the body.
     */
    private Response send(CloseableHttpClient http, Request request, long deadline)
            throws ExecutionException, TimeoutException, InterruptedException {
        String body = request.body();
        HttpUriRequestBase exchange =
                new HttpUriRequestBase(body == null ? "GET" : "POST", request.uri());
        request.headers().forEach(exchange::setHeader);
        if (body != null) {
            exchange.setEntity(new ByteArrayEntity(body.getBytes(StandardCharsets.UTF_8), null));
        }
        FutureTask<Response> response =
                new FutureTask<>(() -> http.execute(exchange, answer -> read(answer, exchange)));
        Thread.startVirtualThread(response);
        try {
            return response.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } finally {
            response.cancel(true); // an interrupt closes the socket of a virtual thread
        }
    }

    private Response read(ClassicHttpResponse response, HttpUriRequestBase exchange)
            throws IOException {
        HttpEntity entity = response.getEntity();
        byte[] body = entity == null ? new byte[0] : entity.getContent().readNBytes(maxBytes + 1);
        if (body.length > maxBytes) {
            exchange.cancel(); // or closing it would read the rest
            throw new IOException("too large");
        }
        String type = entity == null ? null : entity.getContentType();
        return new Response(response.getCode(), Objects.requireNonNullElse(type, ""), body);
    }

    private String describe(@Nullable Throwable failure) {
        return switch (failure) {
            case UnknownHostException _ -> "cannot connect: its host name is unknown";
            case ConnectException _, NoRouteToHostException _ -> "cannot connect";
            case SSLException _ -> "TLS failed; see security.http.ca";
            case null, default ->
                    "the answer is incomplete, not HTTP, or larger than "
                            + maxBytes / 1024
                            + " KiB";
        };
    }
}
