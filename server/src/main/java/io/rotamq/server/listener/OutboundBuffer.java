package io.rotamq.server.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import io.rotamq.server.listener.buffer.ScratchBuffers;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The output of one connection. The packets of one loop iteration are encoded into one buffer and
 * written together; an idle connection has no buffer. Owned by the connection's loop.
 *
 * <p>On plain TCP with nothing queued, the buffer is written directly to the socket and reused if
 * the socket accepts all of it. That bypasses the pool and the pipeline, about a tenth of a
 * delivery's cost. All other output goes through the channel, which queues it.
 */
final class OutboundBuffer {
    /** A longer queue is a chain of buffers of this size, so that none has to grow by copying. */
    private static final int CHUNK = 64 * 1024;

    private final Channel channel;
    private final @Nullable Socket socket;
    private @Nullable ByteBuf buffer;

    /** The pool that the buffer is borrowed from; null if it was allocated. */
    private @Nullable ScratchBuffers scratchPool;

    /** The size of the next buffer, estimated from recent flushes. */
    private int expected;

    /** Whether something was written to the channel and not yet flushed. */
    private boolean unflushed;

    /**
     * @param plainTcp whether neither TLS nor WebSocket lies between this and the socket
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

    /** Returns the buffer for the next packet, given the size of its payload. */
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

    /** Queues these bytes after the encoded ones, without copying them. */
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
     * Writes the encoded bytes.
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

    /** Hands the bytes encoded since the last flush to the caller, who must release them. */
    ByteBuf take(ShardLoop loop) {
        return owned(detach(loop));
    }

    /** Copies a borrowed buffer, which must not be queued in the channel. */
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
        // Grows at once and shrinks gradually, so that one small flush causes no reallocation.
        // Buffers queued for a slow reader are sized to their content instead.
        int before = queuedInChannel() > 0 ? 0 : expected - (expected >> 3);
        expected = Math.min(Math.max(size + (size >> 2), before), CHUNK);
        return out;
    }

    boolean isEmpty() {
        return buffer == null && !unflushed;
    }

    /** The bytes not yet written to the socket. */
    long pending() {
        ByteBuf out = buffer;
        return (out == null ? 0 : out.readableBytes()) + queuedInChannel();
    }

    private long queuedInChannel() {
        ChannelOutboundBuffer queue = channel.unsafe().outboundBuffer();
        return queue == null ? 0 : queue.totalPendingWriteBytes();
    }

    /** Frees the buffer after the channel has closed. */
    void release() {
        ByteBuf out = buffer;
        if (out != null) {
            buffer = null;
            free(out);
        }
    }
}
