package io.rotamq.server.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel.NioUnsafe;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;

/** Reads what a socket has received without waiting for the event loop, before it is closed. */
final class SocketInput {
    private static final int READ_BYTES = 64 * 1024;

    /** More than the kernel buffers by default; a peer that keeps sending is cut off here. */
    private static final int MAX_BYTES = 8 << 20;

    private SocketInput() {}

    /** Passes the bytes through the channel's pipeline, within this call. */
    static void drain(Channel channel) {
        int total = 0;
        while (total < MAX_BYTES && channel.isOpen()) {
            ByteBuf in = channel.alloc().directBuffer(READ_BYTES);
            int bytes = read(channel, in.nioBuffer(0, READ_BYTES));
            if (bytes <= 0) {
                in.release();
                return;
            }
            total += bytes;
            channel.pipeline().fireChannelRead(in.writerIndex(bytes));
        }
    }

    private static int read(Channel channel, ByteBuffer into) {
        try {
            return channel instanceof UnixChannel unix
                    ? unix.fd().read(into, into.position(), into.limit())
                    : ((ReadableByteChannel) ((NioUnsafe) channel.unsafe()).ch()).read(into);
        } catch (IOException reset) { // reported after the last byte
            return -1;
        }
    }
}
