package io.rotamq.server.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.rotamq.core.connection.access.PeerCertificate;
import io.rotamq.core.connection.client.Traffic;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.MqttException;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.codec.PacketEncoder;
import io.rotamq.server.listener.buffer.BurstAllowance;
import io.rotamq.server.listener.buffer.OutboundMemory;
import io.rotamq.server.listener.buffer.SendProgress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The outbound half of a connection, as the core sees it: encodes packets, flushes them once per
 * loop iteration and signals backpressure. Owned by the connection's loop.
 */
final class MqttConnection implements Connection {
    /**
     * From this size on the receivers of a loop share a payload. Measured with 50 receivers: at 16
     * KiB both cost the same, at 64 KiB sharing costs a sixth less; and a thousand slow receivers
     * hold one copy of it instead of a thousand.
     */
    private static final int SHARED_PAYLOAD_BYTES = 16 * 1024;

    /** From this size on a payload may take a slow line longer than a keep alive. */
    private static final int LARGE_PAYLOAD_BYTES = 16 * 1024;

    private final ConnectionHandler handler;
    private final Channel channel;
    private final String listener;
    private final TransportLimits limits;
    private final OutboundBuffer outbound;
    private @Nullable PacketEncoder encoder;

    /** First needed after the handshakes, or when they have failed; so it never changes. */
    private @Nullable ConnectionInfo info;

    private Authenticator.@Nullable Result login;
    private long closesAt;
    private long messagesReceived;
    private long bytesReceived;
    private long messagesSent;
    private long bytesSent;

    /** The pending bytes currently counted in {@link OutboundMemory}. */
    private long counted;

    private boolean dirty;
    private @Nullable Function<byte[], byte[]> rewrite;

    /** Set when the bound is exceeded, and cleared at the low-water mark. */
    private boolean full;

    /** The allowance since the buffer became full; null until a QoS 0 message needs one. */
    private @Nullable BurstAllowance burst;

    /** Null unless a large packet or a backlog is on its way, which the loop polls on each tick. */
    private @Nullable SendProgress sending;

    /** Whether a large packet has been encoded since the last flush. */
    private boolean largePacket;

    /** When a slow transfer last advanced, in {@link System#nanoTime}; 0 if none has. */
    private long progressedAt;

    MqttConnection(
            ConnectionHandler handler,
            Channel channel,
            OutboundBuffer outbound,
            String listener,
            TransportLimits limits) {
        this.handler = handler;
        this.channel = channel;
        this.outbound = outbound;
        this.listener = listener;
        this.limits = limits;
    }

    @Override
    public void established(
            ProtocolVersion version,
            long maximumPacketSize,
            int topicAliasMaximum,
            boolean problemInformation) {
        encoder =
                new PacketEncoder(
                        version, maximumPacketSize, topicAliasMaximum, problemInformation);
    }

    @Override
    public void rewriteProperties(UnaryOperator<byte[]> next) {
        rewrite = rewrite == null ? next : rewrite.andThen(next);
    }

    private Publish rewritten(Publish publish) {
        return rewrite == null
                ? publish
                : publish.withProperties(rewrite.apply(publish.properties()));
    }

    private PacketEncoder encoder() {
        PacketEncoder current = encoder;
        if (current == null) {
            throw new IllegalStateException("the peer's version is not known");
        }
        return current;
    }

    @Override
    public void send(Packet packet) {
        if (handler.isClosing()) {
            return;
        }
        ByteBuf out = null;
        int start = 0;
        try {
            out = bufferFor(0);
            start = out.writerIndex();
            if (!encoder().encode(packet, out)) {
                unsendable(packet);
            }
            if (packet instanceof Connack connack) {
                handler.answered(connack.reasonCode());
            }
        } catch (RuntimeException | OutOfMemoryError failure) {
            undo(out, start, "encoding a packet", failure);
        }
    }

    /** A reply cannot be encoded for the client, which would wait for it for ever. */
    private void unsendable(Packet reply) {
        String name = reply.getClass().getSimpleName().toUpperCase(Locale.ROOT);
        MqttException tooLarge =
                MqttException.tooLarge(name + " exceeds the client's Maximum Packet Size");
        // Later, because the core is calling and is not re-entrant.
        handler.loop().executor().execute(() -> handler.refuse(tooLarge));
        if (reply instanceof Connack) {
            close(); // no other packet may come first [MQTT-3.2.0-1]
        }
    }

    @Override
    public void sendPuback(int packetId) {
        if (handler.isClosing()) {
            return;
        }
        try {
            encoder().puback(packetId, bufferFor(0));
        } catch (RuntimeException | OutOfMemoryError failure) {
            handler.abort("encoding a PUBACK", failure);
        }
    }

    @Override
    public boolean fits(Publish publish, long messageExpiry, int[] subscriptionIds) {
        return encoder().fits(publish, messageExpiry, subscriptionIds);
    }

    @Override
    public void publish(
            Publish publish,
            int packetId,
            int qos,
            boolean dup,
            boolean retain,
            long messageExpiry,
            int[] subscriptionIds) {
        if (handler.isClosing()) {
            return;
        }
        byte[] payload = publish.payload();
        messagesSent++;
        bytesSent += payload.length;
        largePacket |= payload.length >= LARGE_PAYLOAD_BYTES;
        ByteBuf out = null;
        int start = 0;
        try {
            out = bufferFor(payload.length);
            start = out.writerIndex();
            encoder()
                    .publishHead(
                            out,
                            rewritten(publish),
                            packetId,
                            qos,
                            dup,
                            retain,
                            messageExpiry,
                            subscriptionIds);
            if (payload.length < SHARED_PAYLOAD_BYTES || outbound.fitsScratch(payload.length)) {
                out.writeBytes(payload);
            } else {
                ByteBuf shared = handler.loop().shared(payload);
                out = null; // append releases the buffer, even if it fails
                outbound.append(shared, handler.loop());
            }
        } catch (RuntimeException | OutOfMemoryError failure) {
            undo(out, start, "encoding a PUBLISH", failure);
        }
    }

    /** Discards the half-encoded packet and closes this connection, not the publisher's. */
    private void undo(@Nullable ByteBuf out, int start, String doing, Throwable failure) {
        if (out != null) {
            out.writerIndex(start);
        }
        handler.abort(doing, failure);
    }

    private ByteBuf bufferFor(int payload) {
        ShardLoop loop = handler.loop();
        if (!dirty) {
            dirty = true;
            loop.flushLater(this);
            handler.wrote();
        }
        return outbound.bufferFor(loop, payload);
    }

    /** Called at the end of a loop iteration in which something was encoded. */
    void flush() {
        dirty = false;
        if (outbound.isEmpty()) {
            return; // closed meanwhile
        }
        try {
            outbound.flush(handler.loop());
        } catch (IOException broken) {
            handler.lost();
            return;
        } catch (RuntimeException | OutOfMemoryError failure) {
            // Copying an unsent remainder allocates; the loop must go on flushing the others.
            handler.abort("flushing a connection", failure);
            return;
        }
        if (outbound.pending() > limits.readPauseMark() + (burst == null ? 0 : burst.granted())) {
            full = true;
            handler.pause(ConnectionHandler.SLOW_READER);
        }
        if (recount() > 0 || largePacket) {
            largePacket = false;
            watch();
        }
        checkWritability();
    }

    private void watch() {
        if (sending == null) {
            sending = new SendProgress(channel, System.nanoTime());
            handler.loop().watch(this);
        }
    }

    /** Updates {@link OutboundMemory} and returns the pending bytes. */
    private long recount() {
        long now = outbound.pending(); // 0 once the channel has closed
        if (now != counted) {
            handler.loop().outboundMemory().add(now - counted);
            counted = now;
        }
        return now;
    }

    /** Called on each tick while bytes are on their way; returns whether some still are. */
    boolean pollBacklog(long nanos) {
        SendProgress progress = Objects.requireNonNull(sending);
        if (progress.hasAdvanced(nanos)) {
            progressed(nanos);
        }
        boolean watched = recount() > 0 || !progress.isFinished();
        sending = watched ? progress : null;
        checkWritability();
        return watched;
    }

    /** A part of a packet has arrived from the peer, or has reached it. */
    void progressed(long nanos) {
        progressedAt = nanos;
    }

    @Override
    public long millisSinceProgress() {
        return progressedAt == 0 ? Long.MAX_VALUE : (System.nanoTime() - progressedAt) / 1_000_000;
    }

    @Override
    public boolean isWritable() {
        if (full || handler.isClosing()) {
            return false;
        }
        full = outbound.pending() > bound(limits.outboundBuffer());
        return !full;
    }

    @Override
    public boolean absorbsBurst() {
        if (handler.isClosing() || !handler.loop().outboundMemory().hasRoomForBursts()) {
            return false;
        }
        long now = System.nanoTime();
        if (burst == null) {
            burst = new BurstAllowance(limits.outboundBuffer(), now);
        }
        // Counted now, not at the flush: one turn may send a burst to thousands of connections.
        return burst.allows(recount(), now);
    }

    private int bound(int configured) {
        return handler.loop().outboundMemory().bound(configured);
    }

    /** Notifies the core when a full buffer has drained to the low-water mark. */
    void checkWritability() {
        if (full && !handler.isClosing() && outbound.pending() <= bound(limits.lowWaterMark())) {
            full = false;
            burst = null;
            handler.resume(ConnectionHandler.SLOW_READER);
            handler.writable();
        }
    }

    @Override
    public void setReading(boolean reading) {
        if (reading) {
            handler.resume(ConnectionHandler.BY_CORE);
        } else {
            handler.pause(ConnectionHandler.BY_CORE);
        }
    }

    @Override
    public void drainInput() {
        handler.drainInput();
    }

    @Override
    public boolean isReading() {
        return !handler.isPaused(ConnectionHandler.BY_CORE);
    }

    /** Flushes at once; the peer has {@code closeTimeout} to read it. */
    @Override
    public void close() {
        if (handler.isClosing()) {
            return;
        }
        handler.beginClosing();
        if (encoder == null && channel.pipeline().get(WebSocketFrames.class) == null) {
            closeNow(); // nothing was ever sent, and perhaps no handshake finished
            return;
        }
        closesAt = System.nanoTime() + limits.closeTimeout().toNanos();
        handler.loop().closeAtDeadline(this);
        try {
            channel.writeAndFlush(outbound.take(handler.loop()))
                    .addListener(flushed -> handler.finishClosing());
        } catch (OutOfMemoryError failure) {
            handler.abort("closing a connection", failure);
        }
    }

    /** The deadline for {@link #closeNow}, in {@link System#nanoTime}. */
    long closesAt() {
        return closesAt;
    }

    /** Closes at once and discards unsent bytes. */
    void closeNow() {
        if (!channel.isOpen()) {
            return;
        }
        if (outbound.pending() > 0) {
            handler.loop().counters().forcedCloses.increment();
        }
        channel.unsafe().close(channel.unsafe().voidPromise());
    }

    @Override
    public void moveTo(int shard, Connect connect) {
        handler.moveTo(handler.loop().loopOf(shard), connect);
    }

    @Override
    public ConnectionInfo info() {
        if (info == null) {
            info = readInfo();
        }
        return info;
    }

    private ConnectionInfo readInfo() {
        String remote =
                ProxyHeaderDecoder.clientAddress(channel) instanceof InetSocketAddress address
                        ? text(address)
                        : "unknown";
        PeerCertificate forwarded = ProxyHeaderDecoder.certificate(channel);
        if (forwarded != null) {
            String name = Objects.requireNonNullElse(forwarded.commonName(), "");
            return new ConnectionInfo(listener, remote, "CN=" + Rdn.escapeValue(name), forwarded);
        }
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null
                ? new ConnectionInfo(listener, remote, null)
                : readInfo(remote, tls.engine().getSession());
    }

    void loggedIn(Authenticator.@Nullable Result result) {
        login = result;
    }

    @Override
    public void checkLogin(Connect connect, Consumer<Authenticator.@Nullable Result> then) {
        if (!handler.loop()
                .loops()
                .precheck()
                .begin(connect, this::info, channel::isActive, then)) {
            then.accept(null);
        }
    }

    @Override
    public Authenticator.@Nullable Result login() {
        return login;
    }

    void countReceived(Publish publish) {
        messagesReceived++;
        bytesReceived += publish.payload().length;
    }

    @Override
    public Traffic traffic() {
        return new Traffic(messagesReceived, bytesReceived, messagesSent, bytesSent);
    }

    @Override
    public boolean isBridge() {
        return handler.isBridge();
    }

    static String text(InetSocketAddress address) {
        InetAddress ip = address.getAddress();
        String host = ip == null ? address.getHostString() : ip.getHostAddress();
        return (host.indexOf(':') < 0 ? host : '[' + host + ']') + ':' + address.getPort();
    }

    private ConnectionInfo readInfo(String remote, SSLSession tls) {
        try {
            return new ConnectionInfo(
                    listener,
                    remote,
                    tls.getPeerPrincipal().getName(),
                    PeerCertificates.of(
                            tls.getPeerCertificates(),
                            channel.attr(PeerCertificates.AUTHORITIES).get()));
        } catch (SSLPeerUnverifiedException none) {
            return new ConnectionInfo(listener, remote, null);
        }
    }
}
