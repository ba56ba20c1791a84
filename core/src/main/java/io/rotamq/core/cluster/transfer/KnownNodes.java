package io.rotamq.core.cluster.transfer;

import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.port.Store.Kind;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The other nodes that this one has seen, by its store. A registry that has lost its data says
 * nothing of their sessions and members until they are back. So a missing record proves that a
 * session or a group has ended only once all of them have registered, since this node's start and
 * since any such loss. Any thread.
 */
public final class KnownNodes {
    /** A node that is absent for so long is no longer expected. */
    public static final long FORGET_MILLIS = 24 * 3_600_000;

    private static final String PREFIX = "core/known-node/";
    private static final int VERSION = 1;
    private static final long NOT_YET = Long.MAX_VALUE;

    private final Membership membership;
    private final long peerWait;

    // Guarded by the monitor.
    /** When each was last seen; {@link #NOT_YET} until the first tick. */
    private final Map<String, Long> lastSeen = new TreeMap<>();

    private final Set<String> awaited = new HashSet<>();
    private long allBackSince = NOT_YET;
    private boolean wiped;
    private boolean settled;

    /**
     * @param peerWait the milliseconds that a node gets to restore its records
     */
    public KnownNodes(Membership membership, long peerWait) {
        this.membership = membership;
        this.peerWait = peerWait;
    }

    /** Reads the key of an entry of the kind META, before the shards run. */
    public synchronized void restore(byte[] key) {
        String text = new String(key, StandardCharsets.UTF_8);
        if (text.startsWith(PREFIX)) {
            lastSeen.put(text.substring(PREFIX.length()), NOT_YET);
            awaited.add(text.substring(PREFIX.length()));
        }
    }

    public synchronized void registryWiped() {
        awaited.addAll(lastSeen.keySet());
        allBackSince = NOT_YET;
        wiped = true;
        settled = false;
    }

    public synchronized boolean contains(String name) {
        return lastSeen.containsKey(name);
    }

    /** Whether none of them is down or cut off, and so may ask about the past later. */
    public synchronized boolean areAllReachable() {
        return lastSeen.keySet().stream().allMatch(membership::isReachable);
    }

    /**
     * Those that have been missed for less than {@code peerWait}. They may be back in a moment,
     * with messages that they have stored.
     */
    public synchronized List<String> expectedSoon(long now) {
        return lastSeen.entrySet().stream()
                .filter(each -> now - Math.min(each.getValue(), now) < peerWait)
                .map(Map.Entry::getKey)
                .filter(name -> !membership.isLive(name) && !membership.peer(name).hasLeft())
                .toList();
    }

    public synchronized boolean areAllRegistered() {
        return lastSeen.keySet().stream().allMatch(membership::isLive);
    }

    /** The nodes that have yet to return, sorted. */
    public synchronized List<String> awaited() {
        return awaited.stream().sorted().toList();
    }

    /** Whether a node has yet to return. */
    public synchronized boolean awaitsNode() {
        return !awaited.isEmpty();
    }

    /**
     * Whether this process has seen the registry lose the records of a node that is still absent.
     */
    public synchronized boolean awaitsRestoration() {
        return wiped && awaitsNode();
    }

    /** Whether all are back, and have had the time to restore their records. */
    public synchronized boolean isSettled() {
        return settled;
    }

    /** On one shard, while the view of the registry is current. */
    public synchronized void tick(long now, Journal journal) {
        for (Peer peer : membership.live()) {
            awaited.remove(peer.name());
            if (lastSeen.put(peer.name(), now) == null) {
                journal.record()
                        .put(Kind.META)
                        .utf8(PREFIX + peer.name())
                        .value()
                        .u8(VERSION)
                        .end();
            }
        }
        lastSeen.replaceAll((_, seen) -> Math.min(seen, now));
        lastSeen.entrySet().removeIf(each -> forget(each.getKey(), now - each.getValue(), journal));
        allBackSince = awaited.isEmpty() ? Math.min(allBackSince, now) : NOT_YET;
        settled = awaited.isEmpty() && now - allBackSince >= peerWait;
    }

    /** A node that has stopped has handed its state over, unless this one was stopping too. */
    private boolean forget(String name, long absence, Journal journal) {
        Peer peer = membership.peer(name);
        if (absence < FORGET_MILLIS
                && (peer.isLive() || !peer.hasLeft() || membership.isLeaving())) {
            return false;
        }
        awaited.remove(name);
        journal.record().delete(Kind.META).utf8(PREFIX + name).end();
        return true;
    }
}
