package io.rotamq.formats.limit;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The connections to a port between nodes that have not yet shown that they come from a node. Their
 * number and what they have sent share one {@link FairLimit}. Thread-safe.
 */
public final class UnknownPeers {
    /** The most that are open, without those that are closing. */
    public static final int MAX_CONNECTIONS = 48;

    /** The most descriptors that they take. */
    public static final int DESCRIPTORS = MAX_CONNECTIONS + 16;

    private static final long LIMIT = 12 << 20;

    /** An open call takes far more memory than the bytes that began it. */
    private static final int CALL_BYTES = 4 << 10;

    private final FairLimit limit = new FairLimit(LIMIT);
    private final Map<SocketAddress, Connection> unknown = new HashMap<>();
    private int descriptors;

    /** One of them. */
    public final class Connection {
        private final InetSocketAddress remote;
        private final FairLimit.Claim claim;
        private long bytes = LIMIT / MAX_CONNECTIONS;
        private volatile boolean counted = true;

        private Connection(InetSocketAddress remote, Runnable close) {
            this.remote = remote;
            this.claim = limit.claim(close);
        }

        /** Counts bytes that it has sent; the first call counts the connection itself. */
        public void received(long more) {
            if (counted) {
                claim.hold(remote.getAddress(), add(more));
            }
        }

        private synchronized long add(long more) {
            bytes += more;
            return bytes;
        }

        /** It has closed, or is a node's. */
        public void forget() {
            claim.release();
            synchronized (unknown) {
                unknown.remove(remote, this);
                if (counted) {
                    counted = false;
                    descriptors--;
                }
            }
        }
    }

    /**
     * A connection was accepted.
     *
     * @param close closes it, on any thread and without blocking
     * @return null if it must be closed at once, because others come faster than they close
     */
    public @Nullable Connection accept(InetSocketAddress remote, Runnable close) {
        synchronized (unknown) {
            if (descriptors >= DESCRIPTORS) {
                return null;
            }
            descriptors++;
            Connection connection = new Connection(remote, close);
            unknown.put(remote, connection);
            return connection;
        }
    }

    /** A call has begun on the connection from this address. */
    public void called(@Nullable SocketAddress remote) {
        Connection connection = find(remote);
        if (connection != null) {
            connection.received(CALL_BYTES);
        }
    }

    /** The connection from this address is a node's, and no longer limited. */
    public void recognize(@Nullable SocketAddress remote) {
        Connection connection = find(remote);
        if (connection != null) {
            connection.forget();
        }
    }

    private @Nullable Connection find(@Nullable SocketAddress remote) {
        synchronized (unknown) {
            return unknown.get(remote);
        }
    }
}
