package io.rotamq.api.http;

import io.rotamq.formats.limit.FairLimit;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A body that waits in memory while it arrives or leaves at the client's pace. When the port's
 * buffers are full it may be evicted, which frees it at once. One thread, except for that.
 */
final class Buffer extends OutputStream {
    private final Client client;
    private final FairLimit.Claim claim;
    private final Deque<byte[]> blocks = new ArrayDeque<>();
    private long size;
    private boolean evicted;

    Buffer(Client client) {
        this.client = client;
        this.claim = client.buffers().claim(this::evict);
    }

    long size() {
        return size;
    }

    @Override
    public void write(int value) throws OverloadException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws OverloadException {
        size += length;
        hold();
        synchronized (this) {
            checkPresent();
            blocks.add(Arrays.copyOfRange(bytes, offset, offset + length));
        }
    }

    /** Removes the first block; null at the end. */
    byte @Nullable [] poll() throws OverloadException {
        hold();
        synchronized (this) {
            checkPresent();
            byte[] block = blocks.poll();
            size -= block == null ? 0 : block.length;
            return block;
        }
    }

    /** Removes all of it. */
    synchronized byte[] take() throws OverloadException {
        checkPresent();
        byte[] all = new byte[Math.toIntExact(size)];
        int at = 0;
        for (byte[] block : blocks) {
            System.arraycopy(block, 0, all, at, block.length);
            at += block.length;
        }
        blocks.clear();
        return all;
    }

    /** One body may be larger than the limit, if its route allows that. It then is the only one. */
    private void hold() {
        if (size > Client.UNCOUNTED_BYTES) {
            claim.hold(client.caller(), Math.min(size, client.buffers().limit()));
        }
    }

    private void checkPresent() throws OverloadException {
        if (evicted) {
            throw new OverloadException("too many large bodies are being transferred: try again");
        }
    }

    private synchronized void evict() {
        evicted = true;
        blocks.clear();
    }

    @Override
    public void close() {
        claim.release();
    }
}
