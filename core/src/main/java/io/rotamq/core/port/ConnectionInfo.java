package io.rotamq.core.port;

import io.rotamq.core.connection.access.PeerCertificate;
import org.jspecify.annotations.Nullable;

/**
 * Where a connection comes from.
 *
 * @param listener name of the listener, for example {@code mqtt} or {@code websocket}
 * @param remoteAddress {@code host:port} of the peer
 * @param certificateSubject distinguished name of the verified client certificate, if any
 */
public record ConnectionInfo(
        String listener,
        String remoteAddress,
        @Nullable String certificateSubject,
        @Nullable PeerCertificate certificate) {
    public ConnectionInfo(
            String listener, String remoteAddress, @Nullable String certificateSubject) {
        this(listener, remoteAddress, certificateSubject, null);
    }

    /** The peer's IP address, without port or brackets. */
    public String host() {
        String host = remoteAddress.substring(0, Math.max(0, remoteAddress.lastIndexOf(':')));
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }
}
