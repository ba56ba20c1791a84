package io.rotamq.core.cluster.membership;

import io.rotamq.core.plaingroup.strategy.Roster;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * All known peers, with their route slots and their ranks. Ranks follow the order of node names,
 * and order the remote workers of every group. Changed under the monitor of {@link
 * MembershipIndex}; any thread may look peers up.
 */
public final class Peers {
    public static final int SLOTS = 64;

    /** A worker's position packs its node's rank, its join revision and a tie-breaker. */
    private static final int REVISION_BITS = 40;

    private static final int TIE_BITS = 10;
    private static final int RANK_SHIFT = REVISION_BITS + TIE_BITS;
    private static final long RANKS = 1L << 12;

    private final Map<String, Peer> byName = new ConcurrentHashMap<>();
    private final AtomicReferenceArray<@Nullable Peer> bySlot = new AtomicReferenceArray<>(SLOTS);
    private final NavigableMap<String, Peer> ranked = new TreeMap<>();
    private int latestSlot = -1;

    /** Returns the peer of that name, creating it if needed, registered or not. */
    public Peer get(String name) {
        return byName.computeIfAbsent(name, Peer::new);
    }

    public @Nullable Peer find(String name) {
        return byName.get(name);
    }

    public @Nullable Peer slot(int slot) {
        return bySlot.get(slot);
    }

    public Collection<Peer> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    /** Assigns the next free route slot in rotation, to delay reuse; -1 if all are taken. */
    int takeSlot(Peer peer) {
        for (int i = 1; i <= SLOTS; i++) {
            int slot = (latestSlot + i) % SLOTS;
            if (bySlot.get(slot) == null) {
                bySlot.set(slot, peer);
                latestSlot = slot;
                return slot;
            }
        }
        return -1;
    }

    void freeSlot(int slot) {
        if (slot >= 0) {
            bySlot.set(slot, null);
        }
    }

    /**
     * Ranks a new peer between its neighbours by name. False if there is no gap, in which case the
     * caller must {@link #spread} the ranks.
     */
    boolean rank(Peer peer) {
        Map.Entry<String, Peer> before = ranked.lowerEntry(peer.name());
        Map.Entry<String, Peer> after = ranked.higherEntry(peer.name());
        long low = before == null ? 0 : before.getValue().rank;
        long high = after == null ? RANKS : after.getValue().rank;
        ranked.put(peer.name(), peer);
        peer.rank = low + high >>> 1;
        return peer.rank > low;
    }

    /** Reassigns all ranks at equal distances. */
    void spread() {
        long step = RANKS / (ranked.size() + 1);
        long rank = 0;
        for (Peer peer : ranked.values()) {
            rank += step;
            peer.rank = rank;
        }
    }

    void unrank(Peer peer) {
        ranked.remove(peer.name());
    }

    Collection<Peer> ranked() {
        return ranked.values();
    }

    /** The position in its group of a peer's worker that joined at this revision. */
    static long position(Peer peer, long joined) {
        long revision = joined & (1L << REVISION_BITS) - 1;
        return Roster.ELSEWHERE | peer.rank << RANK_SHIFT | revision << TIE_BITS;
    }
}
