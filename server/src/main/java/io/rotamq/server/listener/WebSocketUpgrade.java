package io.rotamq.server.listener;

import static io.netty.handler.codec.http.HttpHeaderNames.CONNECTION;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_LENGTH;
import static io.netty.handler.codec.http.HttpHeaderNames.HOST;
import static io.netty.handler.codec.http.HttpHeaderNames.ORIGIN;
import static io.netty.handler.codec.http.HttpHeaderNames.SEC_WEBSOCKET_ACCEPT;
import static io.netty.handler.codec.http.HttpHeaderNames.SEC_WEBSOCKET_KEY;
import static io.netty.handler.codec.http.HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL;
import static io.netty.handler.codec.http.HttpHeaderNames.SEC_WEBSOCKET_VERSION;
import static io.netty.handler.codec.http.HttpHeaderNames.UPGRADE;
import static io.netty.handler.codec.http.HttpHeaderNames.USER_AGENT;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.ssl.SslHandler;
import io.rotamq.core.port.EventType;
import io.rotamq.formats.text.Tokens;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Answers the HTTP request that opens a WebSocket (RFC 6455, section 4.2) with the subprotocol
 * {@code mqtt} [MQTT-6.0.0-3], then removes the HTTP handlers from the pipeline. Any other request
 * is refused and the connection closed. The CONNECT timeout covers the upgrade.
 */
final class WebSocketUpgrade extends SimpleChannelInboundHandler<FullHttpRequest> {
    static final String SUBPROTOCOL = "mqtt";

    /** Offered by MQTT 3.1 clients, such as older Paho versions. */
    private static final String LEGACY_SUBPROTOCOL = "mqttv3.1";

    private static final EventType REFUSED = EventType.warning("websocket_upgrade_refused");

    private static final String GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final String VERSION = "13";
    private static final int KEY_BYTES = 16;
    private static final int LONGEST_LINE = 4 * 1024;
    private static final int LONGEST_HEADERS = 16 * 1024;
    private static final int MAX_HEADERS = 100;
    private static final int LONGEST_BODY = 1024;

    private final String path;
    private final OriginPolicy origins;
    private final TransportCounters counters;
    private boolean refused;

    private WebSocketUpgrade(Endpoint.WebSocket settings, TransportCounters counters) {
        this.path = settings.path();
        this.origins = settings.origins();
        this.counters = counters;
    }

    /** Prepares a new connection for the request. */
    static void addTo(
            ChannelPipeline pipeline, Endpoint.WebSocket settings, TransportCounters counters) {
        pipeline.addLast(
                new HttpServerCodec(
                        new HttpDecoderConfig()
                                .setMaxInitialLineLength(LONGEST_LINE)
                                .setMaxHeaderSize(LONGEST_HEADERS)
                                .setHeadersFactory(fewHeaders())
                                .setTrailersFactory(fewHeaders())),
                new HttpObjectAggregator(LONGEST_BODY, true),
                new WebSocketUpgrade(settings, counters));
    }

    /** Netty limits only their bytes, and a short header takes many times its size. */
    private static HttpHeadersFactory fewHeaders() {
        DefaultHttpHeadersFactory usual = DefaultHttpHeadersFactory.headersFactory();
        AtomicInteger count = new AtomicInteger();
        return usual.withNameValidator(name -> {
            usual.getNameValidator().validateName(name);
            // Only once: the aggregator adds a header to the failed request.
            if (count.incrementAndGet() == MAX_HEADERS + 1) {
                throw new TooLongHttpHeaderException("too many headers");
            }
        });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (refused) {
            return; // pipelined behind the refused request
        }
        HttpHeaders headers = request.headers();
        if (request.decoderResult().isFailure()) {
            refuse(context, HttpResponseStatus.BAD_REQUEST, "not an HTTP request");
        } else if (!request.uri().split("\\?", 2)[0].equals(path)) {
            refuse(context, HttpResponseStatus.NOT_FOUND, "there is only " + path);
        } else if (!isUpgrade(request)) {
            refuse(context, HttpResponseStatus.BAD_REQUEST, "this is for WebSocket only");
        } else if (!headers.contains(SEC_WEBSOCKET_VERSION, VERSION, true)) {
            refuse(context, HttpResponseStatus.UPGRADE_REQUIRED, "WebSocket version must be 13");
        } else if (!isFromAllowedPage(context.channel(), headers)) {
            refuse(
                    context,
                    HttpResponseStatus.FORBIDDEN,
                    "a page of %s could connect without a password; add it to websocket.allowed-origins if it may"
                            .formatted(Tokens.abbreviate(headers.get(ORIGIN))));
        } else if (headers.containsValue(SEC_WEBSOCKET_PROTOCOL, SUBPROTOCOL, false)) {
            accept(context, headers.get(SEC_WEBSOCKET_KEY), SUBPROTOCOL);
        } else if (headers.containsValue(SEC_WEBSOCKET_PROTOCOL, LEGACY_SUBPROTOCOL, false)) {
            accept(context, headers.get(SEC_WEBSOCKET_KEY), LEGACY_SUBPROTOCOL);
        } else {
            refuse(context, HttpResponseStatus.BAD_REQUEST, "the subprotocol must be mqtt");
        }
    }

    private boolean isFromAllowedPage(Channel channel, HttpHeaders headers) {
        return origins.admits(
                new OriginPolicy.Request(
                        headers.get(ORIGIN, ""),
                        headers.get(HOST, ""),
                        headers.get(USER_AGENT, ""),
                        hasCertificate(channel)));
    }

    private static boolean hasCertificate(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            return ProxyHeaderDecoder.certificate(channel) != null
                    || (tls != null && tls.engine().getSession().getPeerCertificates().length > 0);
        } catch (SSLPeerUnverifiedException none) {
            return false;
        }
    }

    private static boolean isUpgrade(FullHttpRequest request) {
        HttpHeaders headers = request.headers();
        return request.method().equals(HttpMethod.GET)
                && headers.containsValue(UPGRADE, "websocket", true)
                && headers.containsValue(CONNECTION, "upgrade", true)
                && isKey(headers.get(SEC_WEBSOCKET_KEY));
    }

    private static boolean isKey(@Nullable String text) {
        try {
            return text != null && Base64.getDecoder().decode(text).length == KEY_BYTES;
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }

    private void accept(ChannelHandlerContext context, String key, String subprotocol) {
        FullHttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.SWITCHING_PROTOCOLS);
        response.headers()
                .set(UPGRADE, "websocket")
                .set(CONNECTION, "upgrade")
                .set(SEC_WEBSOCKET_ACCEPT, answer(key))
                .set(SEC_WEBSOCKET_PROTOCOL, subprotocol);
        context.writeAndFlush(response, context.voidPromise());
        // Removing the codec passes frames that came with the request to the frame decoder.
        ChannelPipeline pipeline = context.pipeline();
        pipeline.remove(HttpObjectAggregator.class);
        pipeline.replace(HttpServerCodec.class, null, new WebSocketFrames(counters));
        pipeline.remove(this);
    }

    private void refuse(ChannelHandlerContext context, HttpResponseStatus status, String reason) {
        refused = true;
        counters.refusedUpgrades.increment();
        context.fireUserEventTriggered(new Rejection(REFUSED, reason));
        byte[] text = (reason + '\n').getBytes(StandardCharsets.UTF_8);
        FullHttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, status, context.alloc().buffer().writeBytes(text));
        response.headers()
                .set(CONTENT_LENGTH, text.length)
                .set(CONNECTION, "close")
                .set(SEC_WEBSOCKET_VERSION, VERSION);
        context.writeAndFlush(response)
                .addListener(_ -> LingeringClose.of(context.channel(), false));
    }

    private static String answer(String key) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-1")
                            .digest((key + GUID).getBytes(StandardCharsets.US_ASCII));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException impossible) { // every Java platform has it
            throw new IllegalStateException(impossible);
        }
    }
}
