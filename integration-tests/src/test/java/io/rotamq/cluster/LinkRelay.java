package io.rotamq.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * The network before a node's link port. It knows which node dialled a connection, and can lose all
 * that goes between chosen nodes and this one, both ways, as a network does that is parted: nobody
 * is told, connections stand still. Thread-safe.
 */
final class LinkRelay implements AutoCloseable {
    private final ServerSocket listening;
    private final int target;
    private final Function<Socket, String> dialler;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition healed = lock.newCondition();
    private final Set<String> parted = new HashSet<>();

    /**
     * @param target the port of the node behind it
     * @param dialler which node is at the other end of a connection
     */
    LinkRelay(int target, Function<Socket, String> dialler) {
        this.target = target;
        this.dialler = dialler;
        try {
            listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofVirtual().start(this::accept);
    }

    /** What nodes shall dial. */
    String address() {
        return "127.0.0.1:" + listening.getLocalPort();
    }

    /** Lets nothing through between that node and the one behind this, or everything again. */
    void part(String node, boolean isParted) {
        lock.lock();
        try {
            if (isParted) {
                parted.add(node);
            } else {
                parted.remove(node);
            }
            healed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket near = listening.accept();
                open.add(near);
                Thread.ofVirtual().start(() -> join(near));
            } catch (IOException e) {
                // Closed.
            }
        }
    }

    private void join(Socket near) {
        String node = dialler.apply(near);
        awaitHealed(node);
        try {
            Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
            far.setTcpNoDelay(true);
            near.setTcpNoDelay(true);
            open.add(far);
            Thread.ofVirtual().start(() -> pump(near, far, node));
            pump(far, near, node);
        } catch (IOException e) {
            close(near); // nobody listens
        }
    }

    private void pump(Socket from, Socket to, String node) {
        byte[] buffer = new byte[1 << 16];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                awaitHealed(node);
                out.write(buffer, 0, length);
            }
        } catch (IOException e) {
            // One side ended it: the other sees the end, too.
        } finally {
            awaitHealed(node);
            open.remove(from);
            open.remove(to);
        }
    }

    private void awaitHealed(String node) {
        lock.lock();
        try {
            while (parted.contains(node)) {
                healed.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            listening.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        lock.lock();
        try {
            parted.clear();
            healed.signalAll();
        } finally {
            lock.unlock();
        }
        open.forEach(LinkRelay::close);
    }
}
