package io.rotamq.server.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import org.jspecify.annotations.Nullable;

/**
 * Builds each connection's pipeline: PROXY protocol, TLS, WebSocket, MQTT. One per listener, used
 * on all loops.
 */
final class ConnectionInitializer extends ChannelInitializer<Channel> {
    private final Endpoint endpoint;
    private final EventLoops loops;
    private final TransportLimits limits;
    private final @Nullable TlsContexts tls;

    ConnectionInitializer(
            Endpoint endpoint,
            EventLoops loops,
            TransportLimits limits,
            @Nullable TlsContexts tls) {
        this.endpoint = endpoint;
        this.loops = loops;
        this.limits = limits;
        this.tls = tls;
    }

    @Override
    protected void initChannel(Channel channel) {
        ChannelPipeline pipeline = channel.pipeline();
        if (endpoint.proxyProtocol()) {
            pipeline.addLast(new ProxyHeaderDecoder(endpoint.proxyCertificate()));
        }
        boolean plainTcp = tls == null && endpoint.webSocket() == null;
        ConnectionHandler handler =
                new ConnectionHandler(
                        channel, loops.of(channel.eventLoop()), plainTcp, endpoint.name(), limits);
        if (tls != null) {
            pipeline.addLast(new TlsHandshake(channel, handler, tls));
        }
        Endpoint.WebSocket webSocket = endpoint.webSocket();
        if (webSocket != null) {
            WebSocketUpgrade.addTo(pipeline, webSocket, loops.counters());
        }
        pipeline.addLast(handler);
    }
}
