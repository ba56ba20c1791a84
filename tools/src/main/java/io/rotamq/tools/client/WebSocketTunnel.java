package io.rotamq.tools.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.ReferenceCountUtil;

/** Carries the bytes of MQTT in binary WebSocket frames. */
final class WebSocketTunnel extends ChannelDuplexHandler {

    private static final int MAX_RESPONSE_BYTES = 64 * 1024;

    /** A frame may hold several packets, or one that is to be skipped. */
    private static final int MIN_FRAME_LIMIT = 16 << 20;

    private WebSocketTunnel() {}

    static void addTo(
            ChannelPipeline pipeline, Endpoint endpoint, String path, int maxPacketBytes) {
        String scheme = endpoint.tls() == null ? "ws://" : "wss://";
        // A URI has no host if the name has an underscore, as those of containers often do.
        HttpHeaders headers = new DefaultHttpHeaders().set(HttpHeaderNames.HOST, host(endpoint));
        pipeline.addLast(
                new HttpClientCodec(),
                new HttpObjectAggregator(MAX_RESPONSE_BYTES),
                new WebSocketClientProtocolHandler(
                        WebSocketClientProtocolConfig.newBuilder()
                                .webSocketUri(scheme + endpoint.address() + path)
                                .customHeaders(headers)
                                .subprotocol("mqtt")
                                .maxFramePayloadLength(Math.max(MIN_FRAME_LIMIT, maxPacketBytes))
                                .generateOriginHeader(false)
                                .forceCloseTimeoutMillis(1_000)
                                .build()),
                new WebSocketTunnel());
    }

    private static String host(Endpoint endpoint) {
        String defaultPort = endpoint.tls() == null ? ":80$" : ":443$";
        return endpoint.address().toString().replaceFirst(defaultPort, "");
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof WebSocketFrame frame) {
            context.fireChannelRead(frame.content());
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        context.write(
                message instanceof ByteBuf bytes ? new BinaryWebSocketFrame(bytes) : message,
                promise);
    }
}
