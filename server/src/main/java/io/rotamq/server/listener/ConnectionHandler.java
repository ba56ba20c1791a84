package io.rotamq.server.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.rotamq.core.Client;
import io.rotamq.core.Shard;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.MqttException;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.server.listener.admission.AdmissionRequest;
import io.rotamq.server.node.tuning.ReadCoalescer;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The inbound half of a connection: passes packets from the channel to the core's {@link Client}.
 * It is last in the pipeline, so it sees plain MQTT on every transport.
 *
 * <p>Runs on the channel's loop. Only {@link PendingConnect} changes the loop, before any packet
 * after CONNECT is processed.
 */
final class ConnectionHandler extends ChannelInboundHandlerAdapter {
    /** A reason to pause reading, like the next three: the core applies backpressure. */
    static final int BY_CORE = 1;

    /** The peer does not read its output. */
    static final int SLOW_READER = 2;

    /** The mailbox of another shard is full. */
    static final int CONGESTED = 4;

    /** The CONNECT waits for admission, or is being checked. */
    private static final int CONNECT_PENDING = 8;

    /** The connection is moving to another loop. */
    private static final int MOVING = 16;

    /** Enough for a ClientHello, or for a CONNECT with a token. */
    static final int READ_AHEAD_BYTES = 8 * 1024;

    final AdmissionRequest request = new AdmissionRequest();

    private final Channel channel;
    private final OutboundBuffer outbound;
    private final MqttConnection connection;
    private final PacketReader reader;
    private final PartialPacketEviction eviction;
    private final ReadCoalescer.Activity activity = new ReadCoalescer.Activity();
    private ShardLoop loop;
    private @Nullable Client client;

    /** From the CONNECT to the CONNACK. */
    private @Nullable PendingConnect pendingConnect;

    private boolean connectReceived;
    private int pauses;
    private int packetsRead;
    private boolean onlyPubacks;
    private boolean decoding;
    private boolean closing;
    private boolean inputEnded;

    /** While the core takes the last input, which no pause holds back. */
    private boolean draining;

    /**
     * @param plainTcp whether the pipeline has neither TLS nor WebSocket
     */
    ConnectionHandler(
            Channel channel,
            ShardLoop loop,
            boolean plainTcp,
            String listener,
            TransportLimits limits) {
        this.channel = channel;
        this.loop = loop;
        this.reader =
                new PacketReader(
                        channel.alloc(), limits.decoder(), loop.topics(), loop.inboundMemory());
        this.outbound = new OutboundBuffer(channel, plainTcp);
        this.connection = new MqttConnection(this, channel, outbound, listener, limits);
        this.eviction = new PartialPacketEviction(this, reader);
    }

    /** Records that output is written in this turn. */
    void wrote() {
        activity.wrote(loop.turnTime());
    }

    ShardLoop loop() {
        return loop;
    }

    MqttConnection connection() {
        return connection;
    }

    Client client() {
        return Objects.requireNonNull(client);
    }

    /** The CONNECT time-out starts here: it covers TLS handshake and WebSocket upgrade, too. */
    @Override
    public void channelActive(ChannelHandlerContext context) {
        client = loop.shard().accept(connection);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (draining) {
            loop.counters().bytesReceived.add(in.readableBytes());
            read(in);
        } else if (!closing) {
            loop.counters().bytesReceived.add(in.readableBytes());
            if ((pauses & CONGESTED) == 0 && loop.isCongested()) {
                loop.counters().congestionPauses.increment();
                pause(CONGESTED);
                loop.resumeWhenDrained(this);
            }
            int bytes = in.readableBytes();
            packetsRead = 0;
            boolean responding = loop.coalescer().read(activity, loop.turnTime());
            boolean windowFull = responding && client != null && client.isSendWindowFull();
            onlyPubacks = true;
            decode(in);
            if (packetsRead == 0) {
                connection.progressed(loop.turnTime());
            }
            // Prompt PUBACKs can wait while the window has room. Anything else would be slowed.
            if (windowFull || (responding && (!onlyPubacks || packetsRead == 0))) {
                loop.coalescer().suspend();
            }
            ReadBuffers.adapt(channel, bytes, packetsRead);
        }
        in.release();
    }

    /** Decodes new input or, if that is null, the buffered input. Handles every failure. */
    private void decode(@Nullable ByteBuf in) {
        decoding = true;
        Shard shard = loop.shard();
        shard.beginBatch();
        try {
            read(in);
        } catch (Throwable failure) { // close only this connection, and keep the loop running
            abort("serving a connection", failure);
        } finally {
            decoding = false;
            shard.endBatch();
        }
        eviction.track();
        applyPauses();
    }

    /** Passes the input that has arrived to the core, which is calling and ends the connection. */
    void drainInput() {
        if (decoding || draining) {
            return; // the packet in progress ends it, so those behind it do not count
        }
        draining = true;
        read(null);
        SocketInput.drain(channel);
        draining = false;
    }

    private void read(@Nullable ByteBuf in) {
        try {
            if (in == null) {
                reader.resume(this);
            } else {
                reader.read(in, this);
            }
        } catch (MqttException bad) {
            refuse(bad);
        }
    }

    void refuse(MqttException bad) {
        Client current = client;
        if (current != null) {
            current.failed(bad);
        }
    }

    void receivePuback(int packetId) {
        packetsRead++;
        Client current = client;
        if (current != null) {
            current.receivePuback(packetId);
        }
    }

    void receive(Packet packet) {
        packetsRead++;
        onlyPubacks = false;
        if (packet instanceof Publish publish) {
            connection.countReceived(publish);
        }
        Client current = client;
        if (current != null && !(packet instanceof Connect connect && holds(connect))) {
            current.receive(packet);
        }
    }

    private boolean holds(Connect connect) {
        if (!connectReceived) {
            connectReceived = true;
            pendingConnect = new PendingConnect(this, channel, reader, connect);
            pauses |= pendingConnect.begin() ? 0 : CONNECT_PENDING;
        }
        return isPaused(CONNECT_PENDING);
    }

    /** The CONNACK is sent, with this code. */
    void answered(ReasonCode code) {
        loop.loops().admission().leave(request);
        if (pendingConnect != null) {
            pendingConnect.answered(code);
            pendingConnect = null;
        }
    }

    /** Whether the core takes the next packet now. */
    boolean accepts() {
        return draining ? !dropsInput() : pauses == 0 && !closing;
    }

    /** Whether the CONNECT must stay buffered, to be decoded again. */
    boolean repeatsConnect() {
        return isPaused(CONNECT_PENDING | MOVING);
    }

    boolean dropsInput() {
        return draining ? client == null || client.isClosed() : closing;
    }

    /** Whether the connection is closing, so that nothing more is sent. */
    boolean isClosing() {
        return closing;
    }

    /** From now on input is dropped. */
    void beginClosing() {
        closing = true;
    }

    /**
     * The last bytes are written. The socket closes only once the core has detached the session, so
     * that nothing the peer does in response finds it still online.
     */
    void finishClosing() {
        // Later, because the core may be the caller, and detaches the session after this call.
        loop.executor().execute(inputEnded ? () -> end(this::linger) : this::linger);
    }

    private void linger() {
        if (inputEnded) {
            closeClient(); // the core does not know of a half-close yet
        }
        LingeringClose.of(channel, inputEnded);
    }

    /** Only a connection that the core has not ended itself may cost a will. */
    private void end(Runnable step) {
        if (client == null || client.isClosed() || pendingConnect != null || !connectReceived) {
            step.run();
        } else {
            loop.disconnects().submit(step);
        }
    }

    boolean isBridge() {
        return reader.isBridge();
    }

    void pause(int reason) {
        pauses |= reason;
        if (client != null && client.isSlowed()) {
            channel.config().setAutoClose(false); // a failed write must leave the input readable
        }
        if (!decoding && !draining) {
            applyPauses();
        }
    }

    void resume(int reason) {
        int before = pauses;
        pauses &= ~reason;
        if (before != 0 && pauses == 0 && !decoding) {
            // Deferred, because the core may be the caller and is not re-entrant.
            loop.executor().execute(this::proceed);
        }
    }

    private void proceed() {
        if (accepts()) {
            decode(null);
        }
    }

    /** Updates auto-read once per batch of input, because that can be a system call. */
    private void applyPauses() {
        // Before its CONNACK a client is read on, to notice when it gives up.
        boolean reading =
                pauses == 0
                        || (pendingConnect != null
                                && !isPaused(MOVING)
                                && reader.buffered() < READ_AHEAD_BYTES);
        // Resuming reads after the end of input would close the channel with its replies unsent.
        if (!closing && !inputEnded && channel.config().isAutoRead() != reading) {
            channel.config().setAutoRead(reading);
        }
        if (inputEnded && accepts() && client != null) {
            client.inputEnded();
        }
        if (inputEnded && accepts()) {
            connection.close();
        }
    }

    /**
     * The peer has half-closed. The replies to its last packets are sent before the channel closes.
     */
    private void endOfInput() {
        inputEnded = true;
        if (pendingConnect != null) {
            pendingConnect.inputEnded();
        }
        if (!decoding) {
            applyPauses();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            endOfInput();
        } else if (event instanceof SslHandshakeCompletionEvent handshake
                && !handshake.isSuccess()) {
            loop.counters().failedHandshakes.increment();
            Rejection.ofHandshake(handshake.cause()).ifPresent(this::report);
        } else if (event instanceof ChannelOutputShutdownEvent && !closing) {
            lost();
        } else if (event instanceof Rejection rejection) {
            report(rejection);
        }
    }

    private void report(Rejection rejection) {
        if (client != null) {
            client.rejected(rejection.type(), rejection.reason());
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        connection.checkWritability();
    }

    /** Called when the outbound buffer has room again. */
    void writable() {
        Client current = client;
        if (current == null || closing) {
            return;
        }
        try {
            current.writable();
        } catch (Throwable failure) { // must not reach the event loop
            abort("resuming deliveries", failure);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closing = true;
        finishInput();
        reader.close();
        eviction.track();
        outbound.release();
        loop.closed(connection);
        end(this::closeClient);
    }

    private void closeClient() {
        Client current = client;
        client = null;
        try {
            if (current != null) {
                current.afterAcquisition(() -> loop.loops().admission().leave(request));
                current.closed();
            }
        } catch (Throwable failure) { // must not reach the event loop
            loop.failures().record("ending a connection", failure);
        }
    }

    /** Closes the connection. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        loop.failures().recordUnlessRoutine(cause);
        if (cause instanceof IOException) {
            lost();
        } else {
            closeBroken();
        }
    }

    /** The socket has failed. What a slowed client had sent is still read from it. */
    void lost() {
        if (client == null || !client.isSlowed()) {
            closeBroken();
        } else if (!closing) {
            closing = true;
            // Later, because the core may be the caller and is not re-entrant.
            loop.executor()
                    .execute(() -> {
                        finishInput();
                        closeBroken();
                    });
        }
    }

    private void finishInput() {
        try {
            if (client != null) {
                client.finishInput();
            }
        } catch (Throwable failure) { // must not reach the event loop
            loop.failures().record("ending a connection", failure);
        }
    }

    /** Closes the connection at once, without flushing. */
    void closeBroken() {
        closing = true;
        connection.closeNow();
    }

    /** Closes a connection that an unexpected exception left in an unknown state. */
    void abort(String doing, Throwable failure) {
        loop.failures().record(doing, failure);
        closeBroken();
    }

    /** Passes the buffered CONNECT to the core. */
    void resumeConnect() {
        pauses &= ~CONNECT_PENDING;
        if (!closing) {
            reader.rewind(loop.topics());
            proceed();
        }
    }

    /** Leaves this loop for the one that owns the session. */
    void moveTo(ShardLoop target, Connect connect) {
        if (!decoding) {
            throw new IllegalStateException("a connection moves only while it receives CONNECT");
        }
        pauses |= MOVING;
        client = null;
        Objects.requireNonNull(pendingConnect).move(target, connect);
    }

    /** Continues on the loop that the connection has moved to. */
    void moved(ShardLoop target, Connect connect) {
        loop = target;
        pauses &= ~MOVING;
        if (!channel.isActive()) {
            loop.loops().admission().leave(request);
            reader.release();
            return;
        }
        decoding = true;
        try {
            client = target.shard().accept(connection);
            reader.replayConnect(target.topics(), connect, this);
        } catch (MqttException | RuntimeException failure) { // must not reach the event loop
            abort("moving a connection", failure);
        } finally {
            decoding = false;
        }
        proceed();
    }

    boolean isPaused(int reason) {
        return (pauses & reason) != 0;
    }
}
