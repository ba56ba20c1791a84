package io.rotamq.cluster;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.rotamq.core.link.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One stream from a peer. gRPC calls it on its connection's thread, where frames are decoded;
 * everything else happens on the thread of the peer, whose frames go to the listener in order. At
 * most two batches are in memory: the next is asked for when one has been handed over.
 */
final class IncomingStream extends ServerCall.Listener<byte[]> {
    private final ServerCall<byte[], byte[]> call;
    private final Acceptor acceptor;
    private final long silenceNanos;
    private final StringCache strings = new StringCache();

    /** Of the connection's thread. */
    private @Nullable Hello hello;

    /** The connection's thread writes it, the peer's reads it. */
    private volatile long lastReceived;

    /** Set on the peer's thread before more is asked for. */
    private volatile @Nullable PeerConnection peer;

    private volatile @Nullable EventLoop loop;

    /** The rest of the peer's thread. */
    private boolean ended;

    private long lastHeartbeatSent;
    private long lastPeerHeartbeat;

    /** Where streams that have greeted go. */
    interface Acceptor {
        /** Why such a one is not wanted; null if it is. */
        @Nullable String mismatch(Hello hello);

        /** The thread of that node. */
        EventLoop loop(String node);

        /** On that thread: it waits to be accepted. */
        void arrived(IncomingStream stream, Hello hello);

        /** Somebody was sent away. */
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
            // This process was stopped, or the network: the peer has given this stream up and told
            // its core so. What lay in buffers meanwhile must not be delivered after all.
            onLoop(() -> end("it was interrupted"));
        } else {
            lastReceived = now;
            decode(owner, message);
        }
    }

    /** Part of a batch is a sign of life too, but does not revive a stream that has timed out. */
    void bytesArrived() {
        long now = System.nanoTime();
        if (now - lastReceived <= silenceNanos) {
            lastReceived = now;
        }
    }

    /** Whether the peer's heartbeats are held up behind its data. */
    boolean isCongested(long now) {
        return now - lastPeerHeartbeat > silenceNanos;
    }

    private void readHello(byte[] message) {
        if (hello != null) {
            onLoop(() -> refuse("it speaks before it is asked"));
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
            onLoop(() -> end("it cannot be understood: " + e.reason()));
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

    /** Milliseconds since anything came; any thread. */
    long silence() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastReceived);
    }

    boolean isEnded() {
        return ended;
    }

    /** The peer takes this stream as its own. */
    void accept(PeerConnection owner, Hello answer) {
        lastReceived = System.nanoTime();
        lastHeartbeatSent = lastReceived;
        lastPeerHeartbeat = lastReceived;
        peer = owner;
        call.sendHeaders(new Metadata());
        call.sendMessage(answer.encode());
        call.request(2);
    }

    /** Looks at the clock, now and then. */
    void tick(long now, LinkTiming timing) {
        if (now - lastReceived > silenceNanos) {
            end("it is silent");
        } else if (now - lastHeartbeatSent >= timing.heartbeat().toNanos()) {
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
        onLoop(() -> end("it is gone"));
    }

    /** Nothing of this stream is heard any more after this. */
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

    /** Sends it away before it was accepted. */
    void refuse(String reason) {
        if (ended) {
            return;
        }
        ended = true;
        Hello known = hello;
        acceptor.refused(known == null ? "a stranger" : "node " + known.node(), reason);
        close(reason);
    }

    private void close(String reason) {
        if (!call.isCancelled()) {
            call.close(Status.ABORTED.withDescription(reason), new Metadata());
        }
    }

    /** On the peer's thread if there is one yet, else here. */
    private void onLoop(Runnable task) {
        EventLoop owner = loop;
        if (owner == null || owner.inEventLoop()) {
            task.run();
        } else {
            owner.execute(task);
        }
    }
}
