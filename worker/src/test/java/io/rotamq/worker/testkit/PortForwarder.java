package io.rotamq.worker.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * A loopback address whose target can change, like a DNS name: open connections stay as they are.
 */
public final class PortForwarder implements AutoCloseable {
    private final ServerSocket listener = Fixtures.listen();
    private volatile int target;

    public PortForwarder(int target) throws IOException {
        this.target = target;
        startDaemon(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    public void pointAt(int port) {
        target = port;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                startDaemon(() -> copy(client, server));
                startDaemon(() -> copy(server, client));
            }
        } catch (IOException expected) {
            // The listener was closed.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException expected) {
            // One side has closed the connection.
        }
    }

    private static void startDaemon(Runnable task) {
        Thread thread = new Thread(task, "port-forwarder");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
