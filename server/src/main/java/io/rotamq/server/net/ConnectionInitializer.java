package io.rotamq.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import io.rotamq.formats.tls.TlsRuntime;
import org.jspecify.annotations.Nullable;

/**
 * Builds each connection's pipeline: PROXY protocol, connection rate, TLS, WebSocket, MQTT. One per
 * listener, used on all loops.
 */
final class ConnectionInitializer extends ChannelInitializer<Channel> {
    private final Endpoint endpoint;
    private final EventLoops loops;
    private final TransportLimits limits;
    private final @Nullable TlsContexts tls;
    private final @Nullable AdmissionQueue admissions;

    ConnectionInitializer(
            Endpoint endpoint,
            EventLoops loops,
            TransportLimits limits,
            @Nullable TlsContexts tls,
            @Nullable AdmissionQueue admissions) {
        this.endpoint = endpoint;
        this.loops = loops;
        this.limits = limits;
        this.tls = tls;
        this.admissions = admissions;
    }

    @Override
    protected void initChannel(Channel channel) {
        ChannelPipeline pipeline = channel.pipeline();
        if (endpoint.proxyProtocol()) {
            pipeline.addLast(new ProxyHeaderDecoder(endpoint.proxyCertificate()));
        }
        boolean plainTcp = tls == null && endpoint.webSocketPath() == null;
        if (admissions != null) {
            pipeline.addLast(new WaitingConnection(admissions, channel, plainTcp));
        }
        TlsContexts contexts = tls;
        if (contexts != null) {
            channel.attr(PeerCertificates.AUTHORITIES).set(contexts.authorities());
            SslHandler handler = contexts.current().newHandler(channel.alloc());
            TlsRuntime.allowSha1(handler.engine());
            handler.setHandshakeTimeoutMillis(0); // the time-out of CONNECT covers it
            pipeline.addLast(handler);
        }
        String path = endpoint.webSocketPath();
        if (path != null) {
            WebSocketUpgrade.addTo(pipeline, path, loops.counters());
        }
        pipeline.addLast(
                new ConnectionHandler(
                        channel, loops.of(channel.eventLoop()), plainTcp, endpoint.name(), limits));
    }
}
