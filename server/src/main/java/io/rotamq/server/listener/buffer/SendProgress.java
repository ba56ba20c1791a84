package io.rotamq.server.listener.buffer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Follows output that takes a peer long to receive. The kernel's buffer can hold a whole large
 * packet, so with epoll it asks TCP what the peer has acknowledged; otherwise it sees only the
 * channel's queue. Owned by the connection's loop.
 */
public final class SendProgress {
    private static final long SAMPLE_NANOS = 200_000_000;

    // The offsets in Linux's struct tcp_info, and its size up to them.
    private static final int UNACKED_SEGMENTS = 24;
    private static final int BYTES_ACKED = 120;
    private static final int NOT_SENT_BYTES = 144;
    private static final RawUnixChannelOption TCP_INFO =
            new RawUnixChannelOption("TCP_INFO", 6, 11, 148);

    /** A peer that keeps up may delay its acknowledgement of so many segments. */
    private static final int DELAYED_SEGMENTS = 2;

    private final Channel channel;
    private long sampledAt;
    private long acknowledged = Long.MAX_VALUE;
    private long queued;
    private boolean finished;

    public SendProgress(Channel channel, long nanos) {
        this.channel = channel;
        this.sampledAt = nanos;
    }

    /**
     * Whether the peer has received bytes that were waiting for it at the previous sample. Output
     * that leaves at once never counts, so steady deliveries hide no silent client.
     */
    public boolean hasAdvanced(long nanos) {
        if (nanos - sampledAt < SAMPLE_NANOS) {
            return false;
        }
        sampledAt = nanos;
        ChannelOutboundBuffer queue = channel.unsafe().outboundBuffer();
        long queuedNow =
                queue == null ? 0 : queue.totalPendingWriteBytes() - queue.currentProgress();
        ByteBuffer tcp = tcpInfo();
        boolean advanced = queuedNow < queued;
        queued = queuedNow;
        finished = queuedNow <= 0;
        if (tcp != null) {
            advanced = tcp.getLong(BYTES_ACKED) > acknowledged;
            acknowledged = tcp.getLong(BYTES_ACKED);
            finished &=
                    tcp.getInt(NOT_SENT_BYTES) == 0
                            && tcp.getInt(UNACKED_SEGMENTS) <= DELAYED_SEGMENTS;
        }
        return advanced;
    }

    /** Whether nothing was waiting at the latest sample. */
    public boolean isFinished() {
        return finished;
    }

    /** Null if the transport or the kernel does not tell. */
    private @Nullable ByteBuffer tcpInfo() {
        if (!(channel instanceof EpollSocketChannel) || !channel.isOpen()) {
            return null;
        }
        try {
            ByteBuffer info = channel.config().getOption(TCP_INFO).order(ByteOrder.nativeOrder());
            return info.clear().getLong(BYTES_ACKED) == 0 ? null : info;
        } catch (ChannelException e) {
            return null;
        }
    }
}
