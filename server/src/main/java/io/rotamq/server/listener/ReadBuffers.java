package io.rotamq.server.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import io.netty.util.concurrent.FastThreadLocal;

/**
 * One read buffer per loop instead of one per read. Packets are decoded in place and a partial
 * packet is copied out, so the buffer is free after each read; if a handler retains it, the loop
 * allocates another. Idle connections hold no buffer, and one read per readiness event keeps the
 * loop fair.
 *
 * <p>Not for TLS connections, whose handler retains the buffers of partial records.
 */
final class ReadBuffers implements RecvByteBufAllocator {
    static final int SIZE = 64 * 1024;

    /**
     * For connections with large packets: fewer system calls, and fewer partial packets to copy.
     */
    private static final int LARGE_SIZE = 256 * 1024;

    private static final int LARGE_PACKET = 4 * 1024;

    static final ReadBuffers DEFAULT = new ReadBuffers(SIZE);
    private static final ReadBuffers LARGE = new ReadBuffers(LARGE_SIZE);

    private static final FastThreadLocal<Slot> SLOTS =
            new FastThreadLocal<>() {
                @Override
                protected Slot initialValue() {
                    return new Slot();
                }

                @Override
                protected void onRemoval(Slot slot) {
                    slot.free();
                }
            };

    private final int readSize;

    private ReadBuffers(int readSize) {
        this.readSize = readSize;
    }

    @Override
    @SuppressWarnings("deprecation") // the supertype, which the interface names
    public Handle newHandle() {
        return new OneRead();
    }

    /** Sizes the channel's next read by the packets in its last one. */
    static void adapt(Channel channel, int bytes, int packets) {
        if (packets > 0
                && channel.config().getRecvByteBufAllocator() instanceof ReadBuffers current) {
            ReadBuffers next = bytes / packets >= LARGE_PACKET ? LARGE : DEFAULT;
            if (next.readSize != current.readSize) {
                channel.config().setRecvByteBufAllocator(next);
            }
        }
    }

    /** The buffer of one loop. */
    private static final class Slot {
        private ByteBuf buffer = Unpooled.EMPTY_BUFFER;

        ByteBuf take(ByteBufAllocator allocator) {
            if (buffer.refCnt() != 1 || buffer.capacity() == 0) {
                free();
                buffer = allocator.directBuffer(LARGE_SIZE, LARGE_SIZE);
            }
            return buffer.clear().retain();
        }

        void free() {
            buffer.release();
        }
    }

    /** Reads once per readiness event; epoll reports again if more data is waiting. */
    private static final class OneRead implements ExtendedHandle {
        private int attempted;
        private int last;
        private int size = SIZE;

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return SLOTS.get().take(allocator).setIndex(LARGE_SIZE - size, LARGE_SIZE - size);
        }

        @Override
        public int guess() {
            return size;
        }

        @Override
        public void reset(ChannelConfig config) {
            size = config.<ReadBuffers>getRecvByteBufAllocator().readSize;
            last = 0;
            attempted = 0;
        }

        @Override
        public void incMessagesRead(int messages) {}

        @Override
        public void lastBytesRead(int bytes) {
            last = bytes;
        }

        @Override
        public int lastBytesRead() {
            return last;
        }

        @Override
        public void attemptedBytesRead(int bytes) {
            attempted = bytes;
        }

        @Override
        public int attemptedBytesRead() {
            return attempted;
        }

        @Override
        public boolean continueReading() {
            return false;
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier more) {
            return false;
        }

        @Override
        public void readComplete() {}
    }
}
