package io.rotamq.server.net;

import io.netty.handler.ssl.NotSslRecordException;
import io.rotamq.core.port.EventType;
import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;

/** Pipeline event: a layer below MQTT rejects the peer. */
record Rejection(EventType type, @Nullable String reason) {
    private static final EventType TLS_FAILED = EventType.warning("tls_handshake_failed");

    /** Null for a peer that only opened and closed the socket, as a TCP health probe does. */
    static @Nullable Rejection ofHandshake(Throwable cause) {
        return switch (cause) {
            case ClosedChannelException _ -> null;
            // Netty would dump the plaintext, which may be a CONNECT with a password.
            case NotSslRecordException _ ->
                    new Rejection(TLS_FAILED, "the client does not use TLS");
            default -> new Rejection(TLS_FAILED, cause.getMessage());
        };
    }
}
