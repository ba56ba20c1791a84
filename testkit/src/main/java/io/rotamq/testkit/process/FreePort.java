package io.rotamq.testkit.process;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Loopback ports for processes that restart. They lie below the ephemeral range, where an outgoing
 * connection could take a port while its process is down, and even connect to itself.
 */
public final class FreePort {
    private static final int LOWEST = 12_000;
    private static final int COUNT = 18_000;

    /** Starts at a different port in each JVM. */
    private static final AtomicInteger NEXT =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 331 % COUNT));

    private static final Queue<DatagramSocket> RESERVATIONS = new ConcurrentLinkedQueue<>();

    private FreePort() {}

    /** A port that has no listener, and that this JVM has not handed out yet. */
    public static int take() {
        for (int tried = 0; tried < COUNT; tried++) {
            int port = LOWEST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
            if (reserve(port) && isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no port is free from " + LOWEST + " on");
    }

    /** The first of so many consecutive ports. */
    public static int takeRange(int count) {
        int first = take();
        for (int last = first; last < first + count - 1; ) {
            int next = take();
            first = next == last + 1 ? first : next;
            last = next;
        }
        return first;
    }

    /** Holds the UDP port of the same number, as a lock against test JVMs that run concurrently. */
    private static boolean reserve(int port) {
        try {
            return RESERVATIONS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
