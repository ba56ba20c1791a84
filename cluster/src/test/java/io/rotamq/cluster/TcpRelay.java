package io.rotamq.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Stands between a client and a server on this machine, so that a test can break their connections,
 * or let nothing through though they stay. Thread-safe.
 */
public final class TcpRelay implements AutoCloseable {
    private final ServerSocket listening;
    private final int target;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Set<Socket> serverSides = ConcurrentHashMap.newKeySet();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition flowing = lock.newCondition();
    private final Semaphore refusals = new Semaphore(0);
    private final Semaphore lostAnswers = new Semaphore(0);
    private boolean held;
    private volatile boolean refusing;
    private volatile boolean hidesEnds;

    private TcpRelay(int target) throws IOException {
        this.target = target;
        listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    /** Relays to a port of the loopback interface. */
    public static TcpRelay to(int port) {
        try {
            TcpRelay relay = new TcpRelay(port);
            Thread.ofVirtual().start(relay::accept);
            return relay;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int port() {
        return listening.getLocalPort();
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket client = listening.accept();
                if (refusing || refusals.tryAcquire()) {
                    client.close();
                } else {
                    Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                    if (lostAnswers.tryAcquire()) {
                        Thread.ofVirtual().start(() -> loseAnswer(client, server));
                        continue;
                    }
                    client.setTcpNoDelay(true);
                    server.setTcpNoDelay(true);
                    open.add(client);
                    open.add(server);
                    serverSides.add(server);
                    Thread.ofVirtual().start(() -> pump(client, server));
                    Thread.ofVirtual().start(() -> pump(server, client));
                }
            } catch (IOException e) {
                // Closed, or the server is not there: the client sees its connection end.
            }
        }
    }

    private void pump(Socket from, Socket to) {
        byte[] buffer = new byte[1 << 16];
        try {
            int length = from.getInputStream().read(buffer);
            while (length >= 0) {
                awaitFlow();
                to.getOutputStream().write(buffer, 0, length);
                length = from.getInputStream().read(buffer);
            }
        } catch (IOException e) {
            // The other side sees its connection end.
        } finally {
            if (hidesEnds) {
                awaitFlow();
            }
            close(from);
            close(to);
        }
    }

    private void close(Socket socket) {
        open.remove(socket);
        serverSides.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void loseAnswer(Socket client, Socket server) {
        Thread.ofVirtual().start(() -> pump(client, server));
        try (client;
                server) {
            var _ = server.getInputStream().read();
        } catch (IOException e) {
            // The client gets no answer either way.
        }
    }

    private void awaitFlow() {
        lock.lock();
        try {
            while (held) {
                flowing.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Breaks all connections; new ones are taken. */
    public void cut() {
        open.forEach(this::close);
    }

    /** Holds, and ends the connections for the server only, as a NAT that has forgotten them. */
    public void cutServerSides() {
        hidesEnds = true;
        hold(true);
        serverSides.forEach(this::close);
    }

    /** Takes no new connections while this holds, and breaks those there are. */
    public void refuse(boolean refuse) {
        refusing = refuse;
        if (refuse) {
            cut();
        }
    }

    /** Closes that many of the next connections, and takes those after them. */
    public void refuseNext(int connections) {
        refusals.release(connections);
    }

    /** Breaks the next connection when the server answers, which the client does not see. */
    public void loseNextAnswer() {
        lostAnswers.release();
    }

    /** Lets nothing through while this holds; what comes meanwhile arrives later. */
    public void hold(boolean hold) {
        lock.lock();
        try {
            held = hold;
            flowing.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        try {
            listening.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        hold(false);
        cut();
    }
}
