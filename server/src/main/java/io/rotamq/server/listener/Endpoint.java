package io.rotamq.server.listener;

import org.jspecify.annotations.Nullable;

/**
 * The settings of one listener.
 *
 * @param name shown in the ready line, the log and {@code ConnectionInfo}
 * @param host name or address to bind
 * @param port 0 picks a free one
 * @param tls whether connections begin with a TLS handshake
 * @param webSocket null for plain MQTT
 * @param proxyProtocol whether a PROXY protocol header precedes everything else
 * @param ipv4Only whether to use an IPv4 socket; otherwise {@code 0.0.0.0} includes IPv6
 */
public record Endpoint(
        String name,
        String host,
        int port,
        boolean tls,
        @Nullable WebSocket webSocket,
        boolean proxyProtocol,
        boolean proxyCertificate,
        boolean ipv4Only) {
    /** The path of the request that opens a WebSocket, and the pages that may send it. */
    public record WebSocket(String path, OriginPolicy origins) {}

    public Endpoint(
            String name, String host, int port, boolean tls, @Nullable String webSocketPath) {
        this(
                name,
                host,
                port,
                tls,
                webSocketPath == null ? null : new WebSocket(webSocketPath, OriginPolicy.LOCAL),
                false,
                false,
                false);
    }
}
