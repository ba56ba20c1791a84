package io.rotamq.server.listener;

import io.netty.handler.ssl.NotSslRecordException;
import io.rotamq.core.port.EventType;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Pipeline event: a layer below MQTT rejects the peer. */
record Rejection(EventType type, @Nullable String reason) {
    private static final EventType TLS_FAILED = EventType.warning("tls_handshake_failed");

    /** Empty for a peer that only opened and closed the socket, as a TCP health probe does. */
    static Optional<Rejection> ofHandshake(Throwable cause) {
        return switch (cause) {
            case ClosedChannelException _ -> Optional.empty();
            // Netty would dump the plaintext, which may be a CONNECT with a password.
            case NotSslRecordException _ ->
                    Optional.of(new Rejection(TLS_FAILED, "the client does not use TLS"));
            default -> Optional.of(new Rejection(TLS_FAILED, cause.getMessage()));
        };
    }
}
