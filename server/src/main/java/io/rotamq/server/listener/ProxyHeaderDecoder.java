package io.rotamq.server.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.ProtocolDetectionResult;
import io.netty.handler.codec.ProtocolDetectionState;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProtocolVersion;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol.AddressFamily;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import io.rotamq.core.connection.access.PeerCertificate;
import io.rotamq.core.port.EventType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the PROXY protocol header, notes the client's address and leaves the pipeline. The connect
 * timeout bounds the wait. Owned by the connection's loop.
 */
final class ProxyHeaderDecoder extends HAProxyMessageDecoder {
    private static final EventType REFUSED = EventType.warning("proxy_header_refused");
    private static final AttributeKey<SocketAddress> CLIENT =
            AttributeKey.valueOf(ProxyHeaderDecoder.class, "client");
    private static final AttributeKey<PeerCertificate> CERTIFICATE =
            AttributeKey.valueOf(ProxyHeaderDecoder.class, "certificate");
    private static final int MAX_TLV_BYTES = 4096;

    private final boolean trustsCertificates;
    private boolean refused;
    private boolean textHeaderRead;

    ProxyHeaderDecoder(boolean trustsCertificates) {
        super(MAX_TLV_BYTES);
        this.trustsCertificates = trustsCertificates;
    }

    /** The client certificate that a trusted proxy has verified, if any. */
    static @Nullable PeerCertificate certificate(Channel channel) {
        return channel.hasAttr(CERTIFICATE) ? channel.attr(CERTIFICATE).get() : null;
    }

    /** The address that a proxy reported, or else the peer's. */
    static @Nullable SocketAddress clientAddress(Channel channel) {
        return channel.hasAttr(CLIENT) ? channel.attr(CLIENT).get() : channel.remoteAddress();
    }

    /** Copies the input: an incomplete header must not pin the loop's large read buffer. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        ByteBuf in = (ByteBuf) message;
        ByteBuf copy;
        try {
            if (refused) {
                return;
            }
            copy = context.alloc().buffer(in.readableBytes()).writeBytes(in);
        } finally {
            in.release();
        }
        super.channelRead(context, copy);
        if (textHeaderRead) {
            context.pipeline().remove(this); // passes on the bytes after the header
        }
    }

    @Override
    protected void callDecode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        ProtocolDetectionResult<HAProxyProtocolVersion> detected = detectProtocol(in);
        if (detected.state() == ProtocolDetectionState.INVALID) {
            refuse(context, in, "the connection does not begin with a PROXY protocol header");
            return;
        }
        try {
            if (detected.detectedProtocol() == HAProxyProtocolVersion.V1) {
                readTextHeader(context.channel(), in);
            } else if (detected.detectedProtocol() == HAProxyProtocolVersion.V2) {
                super.callDecode(context, in, out);
            }
            if (!out.isEmpty()) {
                accept(context.channel(), (HAProxyMessage) out.getFirst());
            }
        } catch (DecoderException | IllegalArgumentException e) {
            // Netty's message quotes the input, which may include a password.
            refuse(context, in, "the PROXY protocol header is malformed or too long");
        } finally {
            out.forEach(ReferenceCountUtil::release);
            out.clear();
        }
    }

    private void readTextHeader(Channel channel, ByteBuf in) {
        ProxyTextHeader header = ProxyTextHeader.read(in);
        textHeaderRead = header != null;
        if (header != null && header.source() != null) {
            channel.attr(CLIENT).set(header.source());
        }
    }

    /** Health checks and Unix sockets carry no IP address, and keep the proxy's. */
    private void accept(Channel channel, HAProxyMessage header) {
        if (trustsCertificates) {
            channel.attr(CERTIFICATE).set(PeerCertificates.of(header));
        }
        AddressFamily family = header.proxiedProtocol().addressFamily();
        if (family == AddressFamily.AF_IPv4 || family == AddressFamily.AF_IPv6) {
            InetAddress ip = InetAddress.ofLiteral(header.sourceAddress());
            channel.attr(CLIENT).set(new InetSocketAddress(ip, header.sourcePort()));
        }
    }

    private void refuse(ChannelHandlerContext context, ByteBuf in, String reason) {
        refused = true;
        in.skipBytes(in.readableBytes());
        context.fireUserEventTriggered(new Rejection(REFUSED, reason));
        context.close();
    }
}
