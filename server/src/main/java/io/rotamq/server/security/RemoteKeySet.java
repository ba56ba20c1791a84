package io.rotamq.server.security;

import io.rotamq.config.settings.JwtSettings;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.server.security.external.HttpCaller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys at {@code security.jwt.jwks-url}. One fetch runs at a time, on its own thread; a failed
 * one leaves the keys as they were. Thread-safe.
 */
final class RemoteKeySet {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteKeySet.class);
    private static final String KEY = "security.jwt.jwks-url";
    private static final int MAX_BYTES = 1 << 20;

    /** The least time between fetches that tokens cause, and before a failed one is repeated. */
    private static final Duration RETRY = Duration.ofSeconds(10);

    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);

    private final JwtSettings settings;
    private final HttpCaller http;
    private final HttpCaller.Request request;

    private volatile @Nullable Fetched fetched;

    // Guarded by this.
    private CompletableFuture<Boolean> fetch = CompletableFuture.completedFuture(true);
    private long refreshAt = System.nanoTime();
    private long requestableAt = System.nanoTime();
    private @Nullable String lastError;

    private record Fetched(String text, JwtKeySet keys) {}

    /** Takes over the keys of the same URL, so that a reload disconnects nobody. */
    RemoteKeySet(SecuritySettings security, @Nullable RemoteKeySet previous) throws IOException {
        this.settings = security.jwt();
        this.http = new HttpCaller(security.http(), MAX_BYTES);
        this.request =
                new HttpCaller.Request(HttpCaller.url(KEY, settings.jwksUrl()), Map.of(), null);
        Fetched earlier =
                previous == null || !previous.request.uri().equals(request.uri())
                        ? null
                        : previous.fetched;
        if (earlier != null) {
            fetched = new Fetched(earlier.text(), JwtKeySet.parse(earlier.text(), KEY, settings));
        }
    }

    /** Null until a fetch has succeeded. */
    @Nullable List<JwtKey> keys() {
        Fetched now = fetched;
        return now == null ? null : now.keys().keys();
    }

    /** Whether the provider may have keys that are not known here. */
    synchronized boolean isUnavailable() {
        return fetched == null || lastError != null;
    }

    /** Starts a fetch if the refresh interval has passed. */
    synchronized void refreshIfDue() {
        if (fetch.isDone() && System.nanoTime() - refreshAt >= 0) {
            start();
        }
    }

    /** For a token that no key verifies: completes once the keys are as recent as they may be. */
    synchronized CompletableFuture<Boolean> request() {
        if (fetch.isDone() && System.nanoTime() - requestableAt >= 0) {
            requestableAt = System.nanoTime() + (fetched == null ? FIRST_RETRY : RETRY).toNanos();
            start();
        }
        return fetch;
    }

    private void start() {
        fetch =
                CompletableFuture.supplyAsync(
                        this::fetch, Thread.ofVirtual().name("rotamq-jwks")::start);
    }

    private boolean fetch() {
        String error = null;
        try {
            HttpCaller.Response response = http.call(request);
            if (response.status() != 200) {
                throw new IOException("status " + response.status());
            }
            use(new String(response.body(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            error = String.valueOf(e.getMessage());
        }
        finished(error);
        return error == null;
    }

    private void use(String text) throws IOException {
        Fetched before = fetched;
        if (before == null || !before.text().equals(text)) {
            JwtKeySet keys = JwtKeySet.parse(text, KEY, settings);
            fetched = new Fetched(text, keys);
            keys.skipped().forEach(message -> LOG.warn("{}", message));
            LOG.info(
                    "Fetched {} JWT keys from {}",
                    keys.keys().size(),
                    request.uri().getAuthority());
        }
    }

    private synchronized void finished(@Nullable String error) {
        Duration interval = settings.jwksRefresh();
        refreshAt =
                System.nanoTime()
                        + (error != null && RETRY.compareTo(interval) < 0 ? RETRY : interval)
                                .toNanos();
        if (error != null && !Objects.equals(error, lastError)) {
            LOG.warn(
                    "The JWT keys of {} stay as they were: {}",
                    request.uri().getAuthority(),
                    error);
        }
        lastError = error;
    }
}
