package io.rotamq.runner.postgres;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;

/**
 * A Unix socket with the blocking streams and the read time-out that the driver needs; the JDK has
 * it only as a channel. One thread reads and writes, and any thread may close it.
 */
final class UnixSocket extends Socket {
    private final SocketChannel channel;
    private final Selector selector;
    private volatile int timeoutMillis;

    UnixSocket(UnixDomainSocketAddress address) throws IOException {
        channel = SocketChannel.open(address);
        try {
            channel.configureBlocking(false);
            selector = Selector.open();
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** The user that runs the server. */
    String peer() throws IOException {
        return channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, length);
                long start = System.nanoTime();
                int count = channel.read(buffer);
                while (count == 0 && length > 0) {
                    await(SelectionKey.OP_READ, millisLeft(start));
                    count = channel.read(buffer);
                }
                return count;
            }
        };
    }

    /** Zero if there is no limit. */
    private long millisLeft(long start) throws SocketTimeoutException {
        int limit = timeoutMillis;
        long left = limit - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        if (limit > 0 && left <= 0) {
            throw new SocketTimeoutException("Read timed out");
        }
        return limit > 0 ? left : 0;
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, length);
                for (channel.write(buffer); buffer.hasRemaining(); channel.write(buffer)) {
                    await(SelectionKey.OP_WRITE, 0);
                }
            }
        };
    }

    private void await(int operation, long millis) throws IOException {
        try {
            channel.register(selector, operation);
            selector.select(_ -> {}, millis);
        } catch (ClosedSelectorException | CancelledKeyException e) {
            throw new SocketException("Socket closed", e);
        }
        if (Thread.currentThread().isInterrupted()) {
            close();
            throw new InterruptedIOException("Closed by interrupt");
        }
    }

    @Override
    public void setSoTimeout(int millis) {
        timeoutMillis = millis;
    }

    @Override
    public int getSoTimeout() {
        return timeoutMillis;
    }

    @Override
    public void close() throws IOException {
        // The superclass holds the TCP options that the driver sets.
        try (channel;
                selector) {
            super.close();
        }
    }
}
