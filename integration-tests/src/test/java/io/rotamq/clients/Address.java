package io.rotamq.clients;

import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.TestBroker;
import org.jspecify.annotations.Nullable;

/**
 * Where and as whom to connect.
 *
 * @param certificate what the client trusts; null where the transport is not secure
 * @param lasting whether the session is resumed and outlives its connections, which the client
 *     makes anew by itself if it can
 */
record Address(
        Transport transport,
        int port,
        String clientId,
        @Nullable Certificate certificate,
        boolean lasting) {
    /** How long lasting sessions outlive a connection, in seconds. */
    static final int SESSION_EXPIRY = 3_600;

    static Address lasting(int port, String clientId) {
        return new Address(Transport.TCP, port, clientId, null, true);
    }

    static Address of(TestBroker broker, Transport transport, @Nullable Certificate certificate) {
        int port =
                switch (transport) {
                    case TCP -> broker.port();
                    case TLS -> broker.tlsPort();
                    case WEBSOCKET -> broker.webSocketPort();
                    case SECURE_WEBSOCKET -> broker.secureWebSocketPort();
                };
        Certificate trusted = transport.isSecure() ? certificate : null;
        return new Address(transport, port, Fresh.id(), trusted, false);
    }
}
