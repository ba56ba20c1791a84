package io.rotamq.core.stream.peer;

import io.rotamq.core.cluster.link.Channels;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.port.loop.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Go-back-N over the link, which loses frames only when it reconnects. Owned by the first shard,
 * but for the methods of {@link StreamPeer}.
 */
final class PeerSession implements StreamPeer {
    private static final long CONGESTED_BYTES = 8 << 20;
    private static final long ACKNOWLEDGE_BYTES = 1 << 20;

    private final String node;
    private final SessionHeader identity;
    private final Channels channels;
    private final EventLoop loop;
    private final Deque<byte[]> unsent = new ArrayDeque<>();
    private final Deque<byte[]> unacknowledged = new ArrayDeque<>();
    private final AtomicLong bytes = new AtomicLong();
    private long sequence;
    private long acknowledged;
    private long received;
    private long owedBytes;
    private boolean closed;

    PeerSession(String node, SessionHeader identity, Channels channels, EventLoop loop) {
        this.node = node;
        this.identity = identity;
        this.channels = channels;
        this.loop = loop;
    }

    @Override
    public String node() {
        return node;
    }

    @Override
    public void send(long stream, PeerMessage message) {
        Encoder out = new Encoder(SessionHeader.BYTES, MessageCodec.expectedSize(message));
        MessageCodec.write(out.number(stream), message);
        byte[] frame = out.toBytes();
        bytes.addAndGet(frame.length);
        loop.execute(() -> {
            if (!closed) {
                unsent.add(withHeader(frame, ++sequence));
                transmit();
            }
        });
    }

    @Override
    public boolean isCongested() {
        return bytes.get() > CONGESTED_BYTES;
    }

    /** Returns whether the frame has the next message. */
    boolean receive(SessionHeader header, int length) {
        for (; acknowledged < Math.min(header.acknowledged(), sequence); acknowledged++) {
            bytes.addAndGet(-(unacknowledged.isEmpty() ? unsent : unacknowledged).remove().length);
        }
        transmit();
        if (header.sequence() != received + 1) {
            return false;
        }
        received++;
        owedBytes += length;
        if (owedBytes >= ACKNOWLEDGE_BYTES) {
            flush();
        }
        return true;
    }

    /** The link has reconnected, so any frame or acknowledgement may be lost. */
    void retransmit() {
        while (!unacknowledged.isEmpty()) {
            unsent.addFirst(unacknowledged.removeLast());
        }
        owedBytes++;
        flush();
    }

    void flush() {
        if (owedBytes > 0 && offer(withHeader(new byte[SessionHeader.BYTES], 0))) {
            owedBytes = 0;
        }
        transmit();
    }

    void close() {
        closed = true;
        unsent.clear();
        unacknowledged.clear();
    }

    private void transmit() {
        while (!unsent.isEmpty() && offer(unsent.element())) {
            unacknowledged.add(unsent.remove());
        }
    }

    private boolean offer(byte[] frame) {
        return channels.send(node, Channels.STREAMS, frame) == Link.Sent.QUEUED;
    }

    private byte[] withHeader(byte[] frame, long number) {
        return new SessionHeader(
                        identity.from(), identity.to(), identity.session(), number, received)
                .writeTo(frame);
    }
}
