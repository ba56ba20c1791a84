package io.rotamq.server.listener.buffer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A few large output buffers that one loop lends to busy connections for a turn. Reusing them keeps
 * them in the CPU cache, and a turn's output in one system call. They never wait in a channel.
 */
public final class ScratchBuffers {
    public static final int SIZE = 256 * 1024;

    private static final int MAXIMUM = 16;

    private final ArrayDeque<ByteBuf> free = new ArrayDeque<>();
    private int lent;
    private boolean used;

    /** Null if all are in use. */
    public @Nullable ByteBuf borrow() {
        if (lent == MAXIMUM) {
            return null;
        }
        ByteBuf buffer =
                free.isEmpty() ? PooledByteBufAllocator.DEFAULT.directBuffer(SIZE) : free.pop();
        lent++;
        used = true;
        return buffer;
    }

    public void giveBack(ByteBuf buffer) {
        lent--;
        if (used && buffer.capacity() == SIZE) {
            free.push(buffer.clear());
        } else {
            buffer.release();
        }
    }

    /** Frees the buffers if none was borrowed since the last call. */
    public void releaseIfIdle() {
        if (!used) {
            release();
        }
        used = false;
    }

    public void release() {
        used = false;
        while (!free.isEmpty()) {
            free.pop().release();
        }
    }
}
