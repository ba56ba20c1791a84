package io.rotamq.server.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.rotamq.core.port.EventType;
import io.rotamq.formats.tls.TlsRuntime;
import io.rotamq.server.listener.admission.Admission;
import io.rotamq.server.listener.admission.AdmissionRequest;
import io.rotamq.server.listener.admission.Priority;
import io.rotamq.server.listener.admission.Stage;

/**
 * Adds TLS to a connection once the {@link Admission} has let its ClientHello in, and runs the
 * handshake's computations off the event loop. The permit covers the answer to the ClientHello,
 * which is most of the work, so a peer that is slow to send its next message holds none. Owned by
 * the connection's loop, except for the methods of {@link AdmissionRequest.Holder}.
 */
final class TlsHandshake extends ChannelInboundHandlerAdapter implements AdmissionRequest.Holder {

    private static final EventType BUSY = new EventType("connect_refused", "server_busy", true);

    private static final int RECORD_HEADER_BYTES = 5;
    private static final byte HANDSHAKE_RECORD = 22;

    private final Channel channel;
    private final ConnectionHandler handler;
    private final TlsContexts contexts;
    private final Admission admission;

    private enum State {
        RECEIVING,
        QUEUED,
        ADMITTED,
        RUNNING
    }

    private State state = State.RECEIVING;
    private ByteBuf received = Unpooled.buffer(0);
    private int tasks;
    private boolean inputEnded;

    TlsHandshake(Channel channel, ConnectionHandler handler, TlsContexts contexts) {
        this.channel = channel;
        this.handler = handler;
        this.contexts = contexts;
        this.admission = handler.loop().loops().admission();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (state == State.ADMITTED || state == State.RUNNING) {
            context.fireChannelRead(message);
            return;
        }
        ByteBuf in = (ByteBuf) message;
        received.writeBytes(in);
        in.release();
        if (state == State.RECEIVING && hasFirstRecord()) {
            state = State.QUEUED;
            if (admission.enter(handler.request, this, Stage.HANDSHAKE, Priority.NEW)) {
                start(context);
                return;
            }
            handler.client().awaitAdmission();
        }
        // Until then reading goes on, to notice a client that gives up.
        if (state == State.QUEUED
                && received.readableBytes() >= ConnectionHandler.READ_AHEAD_BYTES) {
            channel.config().setAutoRead(false);
        }
    }

    /** Also true for input that is no handshake, which the TLS handler refuses. */
    private boolean hasFirstRecord() {
        int bytes = received.readableBytes();
        return bytes >= RECORD_HEADER_BYTES
                && (received.getByte(0) != HANDSHAKE_RECORD
                        || bytes >= ConnectionHandler.READ_AHEAD_BYTES
                        || bytes >= RECORD_HEADER_BYTES + received.getUnsignedShort(3));
    }

    @Override
    public void admitted() {
        handler.loop().submit(this::dequeued);
    }

    private void dequeued() {
        if (channel.isActive() && !handler.isClosing()) {
            handler.client().admitted();
            channel.config().setAutoRead(true);
            start(channel.pipeline().context(this));
        }
    }

    private void start(ChannelHandlerContext context) {
        state = State.ADMITTED;
        SslHandler tls = contexts.current().newHandler(channel.alloc(), this::compute);
        TlsRuntime.allowSha1(tls.engine());
        tls.setHandshakeTimeoutMillis(0); // the time-out of CONNECT covers it
        channel.attr(PeerCertificates.AUTHORITIES).set(contexts.authorities());
        channel.pipeline().addAfter(context.name(), null, tls);
        ByteBuf hello = received;
        received = Unpooled.EMPTY_BUFFER;
        context.fireChannelRead(hello);
        idle();
    }

    private void compute(Runnable task) {
        ShardLoop loop = handler.loop();
        tasks++;
        contexts.compute(() -> {
            try {
                if (channel.isActive()) {
                    task.run();
                }
            } finally {
                loop.submit(this::computed); // behind the TLS handler's next step
            }
        });
    }

    private void computed() {
        tasks--;
        idle();
    }

    private void idle() {
        if (tasks == 0 && state == State.ADMITTED) {
            state = State.RUNNING;
            admission.answeredHandshake(handler.request);
        }
        ChannelHandlerContext context = channel.pipeline().context(this);
        if (tasks == 0 && inputEnded && context != null) {
            inputEnded = false;
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }

    @Override
    public void turnedAway(Stage stage) {
        handler.loop().submit(this::refuse);
    }

    /** MQTT cannot say why before the handshake, and that is the work to be spared. */
    private void refuse() {
        channel.pipeline()
                .fireUserEventTriggered(
                        new Rejection(BUSY, "too many clients wait for a TLS handshake"));
        handler.closeBroken();
    }

    /** At the end of its input, the TLS handler discards what a computation has held up. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && tasks > 0) {
            inputEnded = true;
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        received.release();
        received = Unpooled.EMPTY_BUFFER;
    }
}
