package io.rotamq.cluster;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.rotamq.cluster.wire.BadFrameException;
import io.rotamq.cluster.wire.FrameEncoder;
import io.rotamq.cluster.wire.FrameSize;
import io.rotamq.cluster.wire.FrameType;
import io.rotamq.cluster.wire.Heartbeat;
import io.rotamq.cluster.wire.Hello;
import io.rotamq.cluster.wire.WireReader;
import io.rotamq.cluster.wire.WireWriter;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link.Sent;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.MpscUnboundedArrayQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stream to a peer, with its connection and its send queue. Frames that are still queued when
 * it ends are discarded. Owned by the peer's thread; any thread may {@link #send}. The queue is
 * bounded in bytes, and gRPC's own buffer by {@code isReady}.
 */
final class OutgoingStream extends ClientCall.Listener<byte[]> {
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingStream.class);

    /** A batch is sent when it reaches this size, or when the queue is empty. */
    private static final int BATCH_BYTES = 64 << 10;

    /** gRPC accepts batches while fewer bytes than this are buffered. */
    private static final int READY_BELOW = 2 * BATCH_BYTES;

    /** After this many batches, the thread serves its other streams. */
    private static final int BATCHES_PER_TURN = 16;

    private final PeerConnection peer;
    private final EventLoop loop;
    private final ManagedChannel channel;
    private final ClientCall<byte[], byte[]> call;
    private final long queueBytes;
    private final MpscUnboundedArrayQueue<Frame> queue = new MpscUnboundedArrayQueue<>(1024);
    private final AtomicLong queued = new AtomicLong();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final WireWriter writer = new WireWriter(BATCH_BYTES + (BATCH_BYTES >> 1));
    private final Runnable wakeUp = this::wake;
    private final long startedAt = System.nanoTime();
    private long lastReceived = startedAt;

    /** When the latest heartbeat that the peer has echoed was sent. */
    private volatile long lastEchoed;

    private boolean established;
    private boolean finishing;

    /** Whether the stream is half-closed after its last frame. */
    private boolean complete;

    private boolean ended;

    OutgoingStream(PeerConnection peer, EventLoop loop, ManagedChannel channel, long queueBytes) {
        this.peer = peer;
        this.loop = loop;
        this.channel = channel;
        this.queueBytes = queueBytes;
        this.call =
                channel.newCall(
                        StreamMethod.DESCRIPTOR,
                        CallOptions.DEFAULT.withOnReadyThreshold(READY_BELOW));
    }

    void start(Hello hello) {
        call.start(this, new Metadata());
        call.request(2);
        call.sendMessage(hello.encode());
    }

    /**
     * Any thread. A frame is counted before it is queued, so the limit holds for concurrent
     * senders.
     */
    Sent send(Frame frame) {
        long size = FrameSize.of(frame);
        if (size > LinkTransport.LARGEST_BATCH) {
            throw new IllegalArgumentException("a frame of " + size + " bytes");
        }
        long before = queued.getAndAdd(size);
        if (before > 0 && before + size > queueBytes) {
            queued.addAndGet(-size);
            peer.counters.full.increment();
            return Sent.FULL;
        }
        queue.offer(frame);
        if (before + size >= Math.min(READY_BELOW, queueBytes / 2)) {
            wake();
        } else {
            EndOfTurn.defer(wakeUp);
        }
        return Sent.QUEUED;
    }

    long queuedBytes() {
        return queued.get();
    }

    private void wake() {
        // Reading first avoids contended writes: during a burst the flag is already set.
        if (!woken.get() && woken.compareAndSet(false, true)) {
            loop.execute(this::pump);
        }
    }

    @Override
    public void onReady() {
        onLoop(this::pump);
    }

    private void pump() {
        // Cleared before the queue is read, so that a later frame schedules another run.
        woken.set(false);
        if (!established || complete || ended) {
            return;
        }
        try {
            sendBatches();
        } catch (RuntimeException e) { // half a frame may have been written, so the stream must end
            LOG.error("a frame cannot be sent, its stream ends", e);
            end("this node failed to send a frame");
        }
    }

    private void sendBatches() {
        int batches = 0;
        while (batches < BATCHES_PER_TURN && call.isReady() && sendBatch()) {
            batches++;
        }
        if (batches == BATCHES_PER_TURN) {
            wake();
        } else if (finishing && queue.isEmpty()) {
            complete = true;
            call.halfClose();
        }
    }

    private boolean sendBatch() {
        int frames = 0;
        long size = 0;
        Frame frame;
        while (writer.size() < BATCH_BYTES && (frame = queue.poll()) != null) {
            FrameEncoder.write(frame, writer);
            size += FrameSize.of(frame);
            frames++;
        }
        if (frames == 0) {
            return false;
        }
        peer.counters.sent(frames, writer.size());
        call.sendMessage(writer.take());
        queued.addAndGet(-size);
        return true;
    }

    @Override
    public void onMessage(byte[] message) {
        onLoop(() -> receive(message));
    }

    private void receive(byte[] message) {
        if (ended) {
            return;
        }
        lastReceived = System.nanoTime();
        try {
            if (established) {
                readHeartbeats(new WireReader(message));
            } else {
                readHello(Hello.decode(message));
            }
            call.request(1);
        } catch (BadFrameException e) {
            end("it sent a malformed frame: " + e.reason());
        }
    }

    private void readHello(Hello hello) {
        String mismatch = peer.mismatch(hello);
        if (mismatch == null) {
            established = true;
            lastEchoed = lastReceived;
            peer.established(this);
        } else {
            end(mismatch);
        }
    }

    private void readHeartbeats(WireReader in) throws BadFrameException {
        while (in.hasNext()) {
            if (in.next() == FrameType.HEARTBEAT) {
                long echo = Heartbeat.read(in).echo();
                if (echo != 0) {
                    lastEchoed = echo;
                    peer.counters.roundTripNanos.set(lastReceived - echo);
                }
            } else {
                in.skip();
            }
        }
    }

    /** Detects time-outs and sends a heartbeat. */
    void tick(long now, LinkTiming timing) {
        if (!established) {
            if (now - startedAt > timing.patience().toNanos()) {
                end("it did not answer the handshake");
            }
        } else if (now - lastReceived > timing.silence().toNanos()) {
            end("it is silent");
        } else if (!complete && call.isReady()) {
            // Skipped while gRPC's buffer is full: the buffered data shows that this node is alive.
            call.sendMessage(new Heartbeat(now == 0 ? 1 : now, 0).encode());
        }
    }

    /** Whether this node's heartbeats are held up, behind its data or by a pause; any thread. */
    boolean isCongested(long now) {
        return now - lastEchoed > LinkTiming.CONGESTION_NANOS;
    }

    /** Sends the queued frames, then ends the stream. */
    void finish() {
        finishing = true;
        pump();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        onLoop(() -> end(reason(status)));
    }

    private static String reason(Status status) {
        if (status.isOk()) {
            return "it ended the stream";
        }
        Throwable cause = status.getCause();
        String detail = cause == null ? "" : ": " + cause.getMessage();
        return status.getDescription() == null
                ? status.getCode() + detail
                : status.getDescription() + detail;
    }

    /** Ends the stream and discards its queue. */
    void end(String reason) {
        if (ended) {
            return;
        }
        ended = true;
        call.cancel(reason, null);
        channel.shutdownNow();
        long lost = 0;
        while (queue.poll() != null) {
            lost++;
        }
        peer.counters.lost.add(lost);
        peer.ended(this, reason);
    }

    private void onLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }
}
