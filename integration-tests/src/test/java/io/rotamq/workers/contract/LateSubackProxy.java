package io.rotamq.workers.contract;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Forwards one worker's connection, but holds the broker's answer to its joining a group. */
final class LateSubackProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private volatile boolean subscribed;
    private volatile boolean holding;

    LateSubackProxy(int target) throws IOException {
        Thread.ofVirtual().start(() -> serve(target));
    }

    int port() {
        return server.getLocalPort();
    }

    boolean holdsSuback() {
        return holding;
    }

    void release() {
        released.complete(true);
    }

    private void serve(int target) {
        try (Socket worker = server.accept();
                Socket broker = new Socket(InetAddress.getLoopbackAddress(), target)) {
            Thread.ofVirtual().start(() -> forward(broker, worker, _ -> hold()));
            forward(worker, broker, text -> subscribed |= text.contains("rotamq-describe"));
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void hold() {
        if (subscribed) {
            holding = true;
            released.join();
        }
    }

    private static void forward(Socket from, Socket to, Consumer<String> before) {
        byte[] bytes = new byte[8192];
        try (from;
                to) {
            for (int length; (length = from.getInputStream().read(bytes)) > 0; ) {
                before.accept(new String(bytes, 0, length, ISO_8859_1));
                to.getOutputStream().write(bytes, 0, length);
            }
        } catch (IOException closed) {
            // Both sockets are closed, as a broken connection would leave them.
        }
    }

    @Override
    public void close() throws IOException {
        release();
        server.close();
    }
}
