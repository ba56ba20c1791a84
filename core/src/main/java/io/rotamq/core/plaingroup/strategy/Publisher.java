package io.rotamq.core.plaingroup.strategy;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * The origin of messages: a connection, or the broker itself. It carries the strategies'
 * per-publisher cursors, so that they are freed with the connection and its last queued message.
 *
 * <p>Used by the connection's shard, and by the owner shards of the groups that queue its messages.
 */
public final class Publisher {
    /** The broker itself. */
    public static final Publisher BROKER = new Publisher("");

    private final String clientId;
    private final long hash;
    private final @Nullable String node;
    private final boolean exempt;

    /** Null until a strategy needs a cursor; not all do. */
    private volatile @Nullable ConcurrentMap<Strategy, PublisherCursor> cursors;

    /** The cursor used last, since most publishers feed one group. Races are harmless. */
    private @Nullable PublisherCursor latest;

    /** The number of cursors at which those of retired strategies are removed. */
    private int cleanupThreshold = 64;

    public Publisher(String clientId) {
        this(clientId, null);
    }

    /** A publisher on another node. */
    public Publisher(String clientId, @Nullable String node) {
        this(clientId, node, false);
    }

    private Publisher(String clientId, @Nullable String node, boolean exempt) {
        this.exempt = exempt;
        this.node = node;
        this.clientId = clientId;
        this.hash = Rendezvous.hash(clientId);
    }

    /** The broker under a name that a client could also have; no stream's gate checks it. */
    public static Publisher exempt(String clientId) {
        return new Publisher(clientId, null, true);
    }

    public boolean isExempt() {
        return exempt;
    }

    /** Empty for the broker itself. */
    public String clientId() {
        return clientId;
    }

    /** The other node that its message came from, as far as traces need it; else null. */
    public @Nullable String node() {
        return node;
    }

    /** The 64-bit hash of the client identifier. */
    long hash() {
        return hash;
    }

    /** This publisher's cursor for a group's strategy, created if necessary. */
    @SuppressWarnings("ReferenceEquality") // each instance has its own state
    PublisherCursor cursor(Strategy strategy) {
        PublisherCursor last = latest;
        if (last != null && last.strategy() == strategy) {
            return last;
        }
        ConcurrentMap<Strategy, PublisherCursor> all = cursors;
        PublisherCursor known = all == null ? null : all.get(strategy);
        if (known == null) {
            known = newCursor(strategy);
        }
        latest = known;
        return known;
    }

    /** The number of its cursors; for tests. */
    int cursors() {
        ConcurrentMap<Strategy, PublisherCursor> all = cursors;
        return all == null ? 0 : all.size();
    }

    private synchronized PublisherCursor newCursor(Strategy strategy) {
        ConcurrentMap<Strategy, PublisherCursor> all = cursors;
        if (all == null) {
            all = new ConcurrentHashMap<>(2);
            cursors = all;
        }
        if (all.size() >= cleanupThreshold) {
            all.keySet().removeIf(Strategy::hasRetired);
            cleanupThreshold = Math.max(64, 2 * all.size());
        }
        return all.computeIfAbsent(strategy, PublisherCursor::new);
    }
}
