package io.rotamq.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The bytes on their way to one peer: packets of a turn are encoded one behind the other into one
 * buffer, which is written once. There is no buffer while there is nothing to send. Owned by the
 * connection's loop.
 *
 * <p>Where nothing lies between this and the socket, and nothing waits before it, the buffer goes
 * straight to the system, and back to the loop when it was taken whole: that spares the pool's and
 * the pipeline's work, about a tenth of a delivery's cost. Everything else goes through the
 * channel, which knows how to wait for the peer.
 */
final class OutboundBuffer {
    /** A longer queue is a chain of buffers of this size, so that none has to grow by copying. */
    private static final int CHUNK = 64 * 1024;

    private final Channel channel;
    private final @Nullable Socket socket;
    private @Nullable ByteBuf buffer;

    /** Where the buffer is borrowed from; null if it is an ordinary one. */
    private @Nullable ScratchBuffers scratchPool;

    /** Size of the next buffer: what recent turns needed. */
    private int expected;

    /** Whether something was written to the channel and not yet flushed. */
    private boolean unflushed;

    /**
     * @param plainTcp whether bytes need no treatment between here and the socket
     */
    OutboundBuffer(Channel channel, boolean plainTcp) {
        this.channel = channel;
        this.socket =
                plainTcp
                                && channel instanceof UnixChannel unix
                                && unix.fd() instanceof Socket direct
                        ? direct
                        : null;
    }

    /** Where to encode the next packet, whose payload has this many bytes. */
    ByteBuf bufferFor(ShardLoop loop, int payload) {
        ByteBuf out = buffer;
        if (out == null) {
            ScratchBuffers scratch = loop.scratchFor(Math.max(expected, payload));
            out =
                    scratch != null && socket != null && queuedInChannel() == 0
                            ? scratch.borrow()
                            : null;
            scratchPool = out == null ? null : scratch;
            out = out == null ? loop.buffer(expected) : out;
            buffer = out;
        } else if (scratchPool == null
                ? out.readableBytes() >= CHUNK
                : out.writableBytes() < CHUNK / 2) {
            buffer = null;
            write(owned(out), loop);
            out = loop.buffer(CHUNK);
            buffer = out;
        }
        return out;
    }

    /** Whether a payload is best copied, because the buffer is borrowed and has room for it. */
    boolean fitsScratch(int payload) {
        return scratchPool != null
                && buffer != null
                && payload <= Math.min(CHUNK / 2, buffer.writableBytes());
    }

    /** Sends these bytes behind what was encoded, without copying them. */
    void append(ByteBuf bytes, ShardLoop loop) {
        ByteBuf before = buffer;
        if (before != null) {
            buffer = null;
            try {
                write(owned(before), loop);
            } catch (OutOfMemoryError e) {
                bytes.release();
                throw e;
            }
        }
        write(bytes, loop);
    }

    private void write(ByteBuf out, ShardLoop loop) {
        loop.counters().bytesSent.add(out.readableBytes());
        channel.write(out, channel.voidPromise());
        unflushed = true;
    }

    /**
     * Writes what was encoded.
     *
     * @throws IOException if the connection is broken
     */
    void flush(ShardLoop loop) throws IOException {
        ByteBuf out = detach(loop);
        unflushed = false;
        Socket direct = socket;
        if (direct == null
                || !out.hasMemoryAddress()
                || !channel.isActive()
                || queuedInChannel() > 0) {
            channel.writeAndFlush(owned(out), channel.voidPromise());
            return;
        }
        int sent;
        try {
            sent = direct.sendAddress(out.memoryAddress(), out.readerIndex(), out.writerIndex());
        } catch (IOException e) {
            free(out);
            throw e;
        }
        if (sent < out.readableBytes()) {
            channel.writeAndFlush(owned(out.skipBytes(Math.max(0, sent))), channel.voidPromise());
        } else if (scratchPool != null) {
            free(out);
        } else {
            loop.recycle(out);
        }
    }

    /** What was encoded since the last flush, from now on the caller's. */
    ByteBuf take(ShardLoop loop) {
        return owned(detach(loop));
    }

    /** The same bytes in a buffer that may wait in the channel. */
    private ByteBuf owned(ByteBuf out) {
        if (scratchPool == null) {
            return out;
        }
        try {
            return channel.alloc().directBuffer(out.readableBytes()).writeBytes(out);
        } finally {
            free(out);
        }
    }

    private void free(ByteBuf out) {
        if (scratchPool == null) {
            out.release();
        } else {
            scratchPool.giveBack(out);
            scratchPool = null;
        }
    }

    private ByteBuf detach(ShardLoop loop) {
        ByteBuf out = buffer;
        if (out == null) {
            return Unpooled.EMPTY_BUFFER;
        }
        buffer = null;
        int size = out.readableBytes();
        loop.counters().bytesSent.add(size);
        // Grows at once, shrinks by steps: a small turn between large ones costs no growing. But
        // what has to wait for the peer shall not wait in buffers that are mostly empty.
        int before = queuedInChannel() > 0 ? 0 : expected - (expected >> 3);
        expected = Math.min(Math.max(size + (size >> 2), before), CHUNK);
        return out;
    }

    boolean isEmpty() {
        return buffer == null && !unflushed;
    }

    /** Bytes that were not yet given to the system. */
    long pending() {
        ByteBuf out = buffer;
        return (out == null ? 0 : out.readableBytes()) + queuedInChannel();
    }

    private long queuedInChannel() {
        ChannelOutboundBuffer queue = channel.unsafe().outboundBuffer();
        return queue == null ? 0 : queue.totalPendingWriteBytes();
    }

    /** The channel is gone. */
    void release() {
        ByteBuf out = buffer;
        if (out != null) {
            buffer = null;
            free(out);
        }
    }
}
