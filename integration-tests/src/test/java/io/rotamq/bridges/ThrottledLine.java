package io.rotamq.bridges;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A proxy on loopback that passes so many bytes a second in each direction. */
final class ThrottledLine implements AutoCloseable {
    private static final int STEPS_PER_SECOND = 4;

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final int bytesPerSecond;

    ThrottledLine(int target, int bytesPerSecond) throws IOException {
        this.bytesPerSecond = bytesPerSecond;
        Thread.ofVirtual().start(() -> accept(target));
    }

    int port() {
        return server.getLocalPort();
    }

    private void accept(int target) {
        try {
            while (true) {
                Socket near = server.accept();
                Socket far = new Socket(server.getInetAddress(), target);
                sockets.addAll(List.of(near, far));
                Thread.ofVirtual().start(() -> pump(near, far));
                Thread.ofVirtual().start(() -> pump(far, near));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void pump(Socket from, Socket to) {
        byte[] buffer = new byte[bytesPerSecond / STEPS_PER_SECOND];
        try (from;
                to) {
            for (int length = from.getInputStream().read(buffer);
                    length >= 0;
                    length = from.getInputStream().read(buffer)) {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(length) / bytesPerSecond);
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException closed) {
            // The other side sees its connection end.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket each : sockets) {
            each.close();
        }
    }
}
