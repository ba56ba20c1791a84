package io.rotamq.api.http;

import io.rotamq.formats.limit.FairLimit;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.Consumer;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;

/**
 * One connection's claims on the port's limits. They count for its address until a request has
 * named its caller. Thread-safe.
 */
final class Client {
    /** Buffers up to this size are not counted, so that probes and small requests always pass. */
    static final int UNCOUNTED_BYTES = 8 << 10;

    /** The parser's buffer grows by doubling, and the target is copied and decoded. */
    static final int HEAP_PER_HEAD_BYTE = 4;

    private final EndPoint endPoint;
    private final FairLimit buffers;
    private final Consumer<String> evictions;
    private final FairLimit.Claim connection;
    private final FairLimit.Claim head;
    private volatile Object caller;
    private volatile int longestHead;

    /**
     * @param evictions gets the reason when a limit closes the connection
     */
    Client(
            EndPoint endPoint,
            FairLimit connections,
            FairLimit buffers,
            Consumer<String> evictions) {
        this.endPoint = endPoint;
        this.buffers = buffers;
        this.evictions = evictions;
        this.connection = connections.claim(() -> evict("too_many_connections"));
        this.head = claimUntilClosed();
        this.caller =
                endPoint.getRemoteSocketAddress() instanceof InetSocketAddress remote
                        ? Objects.requireNonNull(remote.getAddress())
                        : endPoint; // it has closed already
    }

    Object caller() {
        return caller;
    }

    void identify(Object name) {
        if (!name.equals(caller)) {
            caller = name;
            active();
            holdHead();
        }
    }

    /** A sign of life. */
    void active() {
        connection.hold(caller, 1);
    }

    /** The parser keeps its buffer for the next request, so the longest head counts. */
    void parsedHead(int bytes) {
        if (bytes > longestHead) {
            longestHead = bytes;
            holdHead();
        }
    }

    private void holdHead() {
        if (longestHead > UNCOUNTED_BYTES) {
            head.hold(caller, (long) HEAP_PER_HEAD_BYTE * longestHead);
        }
    }

    /** For bytes that only the end of the connection frees. */
    FairLimit.Claim claimUntilClosed() {
        return buffers.claim(() -> evict("memory"));
    }

    FairLimit buffers() {
        return buffers;
    }

    private void evict(String reason) {
        evictions.accept(reason);
        // With a cause, Jetty sends no TLS alert, which the client might never read.
        endPoint.close(new EofException(reason));
    }

    void closed() {
        connection.release();
        head.release();
    }
}
