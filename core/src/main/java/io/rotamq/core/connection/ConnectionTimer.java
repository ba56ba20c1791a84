package io.rotamq.core.connection;

import io.rotamq.core.connection.access.PeerCertificate;
import io.rotamq.core.port.AccessToken;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.port.loop.Timers.Timer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection's deadlines: the connect timeout, then keep alive and token expiry. Owned by its
 * shard.
 */
final class ConnectionTimer {
    private static final long TOKEN_CHECK_MILLIS = 60_000;

    private final EventLoop loop;
    private final Connection transport;
    private @Nullable Timer timer;
    private @Nullable Timer tokenExpiry;
    private long lastReceived;
    private boolean paused;

    ConnectionTimer(EventLoop loop, Connection transport) {
        this.loop = loop;
        this.transport = transport;
    }

    void startConnectTimeout(Runnable expired) {
        cancel();
        startDelay(loop.settings().limits().connectTimeout(), expired);
    }

    /** Before the keep alive has started. */
    void startDelay(long millis, Runnable then) {
        timer = loop.schedule(loop.now() + millis, then);
    }

    /** The deadline is checked when due, not moved with each packet [MQTT-3.1.2-22]. */
    void startKeepAlive(long millis, Runnable expired) {
        timer = loop.schedule(lastReceived + millis, () -> check(millis, expired));
    }

    /** The connection ends with the first of its credentials; {@code expired} is told which. */
    void startExpiry(Identity identity, Consumer<String> expired) {
        cancelTokenExpiry();
        AccessToken token = identity.token();
        long login = token != null ? token.expiresAt() : identity.grant().expiresAt();
        long until = token != null || login > 0 ? login : Long.MAX_VALUE;
        PeerCertificate certificate = identity.connection().certificate();
        long certified =
                certificate == null ? Long.MAX_VALUE : certificate.validUntil().getAsLong();
        if (Math.min(until, certified) == Long.MAX_VALUE) {
            return;
        }
        String credential = certified < until ? "certificate" : token != null ? "token" : "login";
        startTokenExpiry(
                Math.min(until, certified),
                () -> expired.accept("the " + credential + " has expired"));
    }

    /** The wall clock may be corrected meanwhile, so a distant expiry is computed again. */
    private void startTokenExpiry(long wallMillis, Runnable expired) {
        long left = wallMillis - loop.clock().wallMillis();
        tokenExpiry =
                left <= TOKEN_CHECK_MILLIS
                        ? loop.schedule(loop.now() + left, expired)
                        : loop.schedule(
                                loop.now() + TOKEN_CHECK_MILLIS,
                                () -> startTokenExpiry(wallMillis, expired));
    }

    private void check(long millis, Runnable expired) {
        if (paused) {
            received();
        }
        // A client cannot ping in the middle of its packet, and may not while it reads ours.
        long sinceProgress = transport.millisSinceProgress();
        if (sinceProgress < millis) {
            lastReceived = Math.max(lastReceived, loop.now() - sinceProgress);
        }
        if (loop.now() - lastReceived >= millis) {
            expired.run();
        } else {
            startKeepAlive(millis, expired);
        }
    }

    void received() {
        lastReceived = loop.now();
    }

    /** Time in which the broker does not read does not count against the client. */
    void pause() {
        paused = true;
    }

    /** False if it was not paused. */
    boolean resume() {
        if (!paused) {
            return false;
        }
        paused = false;
        received();
        return true;
    }

    private void cancelTokenExpiry() {
        if (tokenExpiry != null) {
            tokenExpiry.cancel();
            tokenExpiry = null;
        }
    }

    void cancel() {
        cancelTokenExpiry();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
