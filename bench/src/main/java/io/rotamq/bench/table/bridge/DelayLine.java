package io.rotamq.bench.table.bridge;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Relays loopback connections with a delay in each direction, and without a limit on their rate.
 */
final class DelayLine implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final long delayNanos;

    /** Empty at the end of the stream. */
    private record Chunk(byte[] bytes, long due) {}

    DelayLine(int target, Duration roundTrip) throws IOException {
        delayNanos = roundTrip.toNanos() / 2;
        Thread.ofPlatform().daemon().start(() -> accept(target));
    }

    int port() {
        return server.getLocalPort();
    }

    private void accept(int target) {
        try {
            while (true) {
                Socket near = server.accept();
                Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
                relay(near, far);
                relay(far, near);
            }
        } catch (IOException closed) {
            // The table is finished.
        }
    }

    private void relay(Socket from, Socket to) throws IOException {
        BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>();
        to.setTcpNoDelay(true);
        Thread.ofPlatform().daemon().start(() -> read(from, chunks));
        Thread.ofPlatform().daemon().start(() -> write(chunks, to));
    }

    private void read(Socket from, BlockingQueue<Chunk> chunks) {
        byte[] buffer = new byte[64 << 10];
        try {
            for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
                chunks.add(
                        new Chunk(Arrays.copyOf(buffer, length), System.nanoTime() + delayNanos));
            }
        } catch (IOException closed) {
            // The other side is closed below.
        }
        chunks.add(new Chunk(new byte[0], 0));
    }

    private static void write(BlockingQueue<Chunk> chunks, Socket to) {
        try (to) {
            for (Chunk next = chunks.take(); next.bytes().length > 0; next = chunks.take()) {
                while (next.due() - System.nanoTime() > 0) {
                    LockSupport.parkNanos(next.due() - System.nanoTime());
                }
                to.getOutputStream().write(next.bytes());
            }
        } catch (IOException | InterruptedException closed) {
            // The connection has ended.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
