package io.rotamq.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Forwards loopback TCP connections at a limited rate, by default 5 Mbit/s. */
public final class SlowRelay implements AutoCloseable {
    private final long bytesPerSecond;
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    SlowRelay(int target) throws IOException {
        this(target, 5_000_000 / 8);
    }

    public SlowRelay(int target, long bytesPerSecond) throws IOException {
        this.bytesPerSecond = bytesPerSecond;
        Thread.ofVirtual().start(() -> accept(target));
    }

    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private void accept(int target) {
        try {
            while (true) {
                Socket near = server.accept();
                Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
                Thread.ofVirtual().start(() -> forward(near, far));
                Thread.ofVirtual().start(() -> forward(far, near));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void forward(Socket from, Socket to) {
        byte[] buffer = new byte[16 << 10];
        try (from;
                to) {
            int read;
            while ((read = from.getInputStream().read(buffer)) >= 0) {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(read) / bytesPerSecond);
                to.getOutputStream().write(buffer, 0, read);
            }
        } catch (IOException closed) {
            // Both sockets are closed, as a broken connection would leave them.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
