package io.rotamq.core.session.lifecycle;

import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.core.connection.ratelimit.SpentRates;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;

/** Maps each client identifier to the shard that owns its session. Any thread. */
public final class SessionDirectory {
    private final ConcurrentMap<String, Integer> shards = new ConcurrentHashMap<>();
    private final Set<String> bridges = ConcurrentHashMap.newKeySet();
    private final SpentRates spentRates = new SpentRates();
    private final ClientIds clientIds;
    private volatile boolean draining;

    public SessionDirectory(long seed) {
        this.clientIds = new ClientIds(seed);
    }

    /** The owning shard; -1 if there is none. */
    public int shardOf(String clientId) {
        return shards.getOrDefault(clientId, -1);
    }

    /** Returns the owning shard, which becomes {@code shard} if there was none. */
    public int claim(String clientId, int shard) {
        Integer owner = shards.putIfAbsent(clientId, shard);
        if (owner == null && BridgeSessions.isBridge(clientId)) {
            bridges.add(clientId);
        }
        return owner == null ? shard : owner;
    }

    void release(String clientId) {
        bridges.remove(clientId);
        shards.remove(clientId);
    }

    /** What outlasts a session, whose client may return on another shard. */
    public SpentRates spentRates() {
        return spentRates;
    }

    /** Whether the node sends clients to other nodes. */
    public boolean isDraining() {
        return draining;
    }

    public void draining(boolean on) {
        draining = on;
    }

    /** An identifier that no session has. */
    public String newClientId() {
        return clientIds.next(shards::containsKey);
    }

    /** The client identifiers of the bridges' sessions. */
    public Set<String> bridges() {
        return Set.copyOf(bridges);
    }

    public int size() {
        return shards.size();
    }

    public void forEachClientId(Consumer<String> sink) {
        shards.keySet().forEach(sink);
    }
}
