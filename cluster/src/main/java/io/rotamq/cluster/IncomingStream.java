package io.rotamq.cluster;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.rotamq.cluster.wire.BadFrameException;
import io.rotamq.cluster.wire.FrameDecoder;
import io.rotamq.cluster.wire.FrameType;
import io.rotamq.cluster.wire.Heartbeat;
import io.rotamq.cluster.wire.Hello;
import io.rotamq.cluster.wire.StringCache;
import io.rotamq.cluster.wire.WireReader;
import io.rotamq.core.cluster.link.Frame;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One stream from a peer. Frames are decoded on the connection's thread; everything else, including
 * their delivery to the listener in order, happens on the peer's thread. At most two batches are in
 * memory: the next is requested when one has been delivered.
 */
final class IncomingStream extends ServerCall.Listener<byte[]> {
    private final ServerCall<byte[], byte[]> call;
    private final Acceptor acceptor;
    private final long silenceNanos;
    private final StringCache strings = new StringCache();

    /** Confined to the connection's thread. */
    private @Nullable Hello hello;

    /** Written by the connection's thread, and read by the peer's. */
    private volatile long lastReceived;

    /** Set on the peer's thread before more messages are requested. */
    private volatile @Nullable PeerConnection peer;

    private volatile @Nullable EventLoop loop;

    /** This and the following fields are confined to the peer's thread. */
    private boolean ended;

    private long lastHeartbeatSent;
    private long lastPeerHeartbeat;

    /** Decides on streams that have sent their handshake. */
    interface Acceptor {
        /** Why the handshake is refused; null if it is valid. */
        @Nullable String mismatch(Hello hello);

        /** The thread that serves a node. */
        EventLoop loop(String node);

        /** A stream waits to be accepted. Called on its node's thread. */
        void arrived(IncomingStream stream, Hello hello);

        /** A stream was refused. */
        void refused(String remote, String reason);
    }

    IncomingStream(ServerCall<byte[], byte[]> call, Acceptor acceptor, LinkTiming timing) {
        this.call = call;
        this.acceptor = acceptor;
        this.silenceNanos = timing.silence().toNanos();
        call.request(1);
    }

    @Override
    public void onMessage(byte[] message) {
        long now = System.nanoTime();
        PeerConnection owner = peer;
        if (owner == null) {
            readHello(message);
        } else if (now - lastReceived > silenceNanos) {
            // This process or the network was paused, and the peer has already reported the stream
            // as down. Frames that were buffered meanwhile must not be delivered.
            onLoop(() -> end("the stream was paused for longer than the silence limit"));
        } else {
            lastReceived = now;
            decode(owner, message);
        }
    }

    /** Part of a batch counts as a heartbeat, but does not revive a stream that has timed out. */
    void bytesArrived() {
        long now = System.nanoTime();
        if (now - lastReceived <= silenceNanos) {
            lastReceived = now;
        }
    }

    /** Whether the peer's heartbeats are held up, behind its data or by a pause. */
    boolean isCongested(long now) {
        return now - lastPeerHeartbeat > LinkTiming.CONGESTION_NANOS;
    }

    private void readHello(byte[] message) {
        if (hello != null) {
            onLoop(() -> refuse("it sent frames before its handshake was answered"));
            return;
        }
        try {
            Hello read = Hello.decode(message);
            hello = read;
            String mismatch = acceptor.mismatch(read);
            if (mismatch == null) {
                loop = acceptor.loop(read.node());
                onLoop(() -> acceptor.arrived(this, read));
            } else {
                refuse(mismatch);
            }
        } catch (BadFrameException e) {
            refuse(e.reason());
        }
    }

    private void decode(PeerConnection owner, byte[] message) {
        List<Frame> frames = new ArrayList<>();
        long echo = 0;
        try {
            WireReader in = new WireReader(message, strings);
            while (in.hasNext()) {
                int type = in.next();
                if (type == FrameType.HEARTBEAT) {
                    echo = Heartbeat.read(in).time();
                    continue;
                }
                Frame frame = FrameDecoder.read(type, in);
                if (frame == null) {
                    owner.counters.unknown.increment();
                } else {
                    frames.add(frame);
                }
            }
        } catch (BadFrameException e) {
            owner.counters.bad.increment();
            onLoop(() -> end("it sent a malformed frame: " + e.reason()));
            return;
        }
        long answered = echo;
        onLoop(() -> deliver(owner, frames, message.length, answered));
    }

    private void deliver(PeerConnection owner, List<Frame> frames, int bytes, long echo) {
        if (ended) {
            return;
        }
        if (!frames.isEmpty()) {
            owner.counters.received(frames.size(), bytes);
            owner.received(frames);
        }
        lastReceived = System.nanoTime();
        if (echo != 0) {
            lastPeerHeartbeat = lastReceived;
            sendHeartbeat(lastReceived, echo);
        }
        call.request(1);
    }

    /** Milliseconds since anything was received; any thread. */
    long silence() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastReceived);
    }

    @Nullable SocketAddress remoteAddress() {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    }

    boolean isEnded() {
        return ended;
    }

    /** Assigns the stream to its peer and answers the handshake. */
    void accept(PeerConnection owner, Hello answer) {
        lastReceived = System.nanoTime();
        lastHeartbeatSent = lastReceived;
        lastPeerHeartbeat = lastReceived;
        peer = owner;
        call.sendHeaders(new Metadata());
        call.sendMessage(answer.encode());
        call.request(2);
    }

    /** Detects silence and sends heartbeats. */
    void tick(long now, LinkTiming timing) {
        if (now - lastReceived > silenceNanos) {
            end("it is silent");
        } else if (now - lastHeartbeatSent >= timing.heartbeat().toNanos() * 5 / 4) {
            // Only if the echoes, which come once a period, have stopped.
            sendHeartbeat(now, 0);
        }
    }

    private void sendHeartbeat(long now, long echo) {
        lastHeartbeatSent = now;
        call.sendMessage(new Heartbeat(0, echo).encode());
    }

    @Override
    public void onHalfClose() {
        onLoop(this::complete);
    }

    private void complete() {
        PeerConnection owner = peer;
        if (!ended && owner != null) {
            ended = true;
            call.close(Status.OK, new Metadata());
            owner.lost(this);
        }
    }

    @Override
    public void onCancel() {
        onLoop(() -> end("it cancelled the stream"));
    }

    /** Ends the stream; none of its frames is delivered afterwards. */
    void end(String reason) {
        if (ended) {
            return;
        }
        ended = true;
        close(reason);
        PeerConnection owner = peer;
        if (owner != null) {
            owner.lost(this);
        }
    }

    /** Refuses a stream that has not been accepted. */
    void refuse(String reason) {
        if (ended) {
            return;
        }
        ended = true;
        Hello known = hello;
        acceptor.refused(known == null ? "an unknown client" : "node " + known.node(), reason);
        close(reason);
    }

    private void close(String reason) {
        if (!call.isCancelled()) {
            call.close(Status.ABORTED.withDescription(reason), new Metadata());
        }
    }

    /** Runs a task on the peer's thread, or directly if the peer is not known yet. */
    private void onLoop(Runnable task) {
        EventLoop owner = loop;
        if (owner == null || owner.inEventLoop()) {
            task.run();
        } else {
            owner.execute(task);
        }
    }
}
