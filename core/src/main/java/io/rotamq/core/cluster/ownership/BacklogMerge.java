package io.rotamq.core.cluster.ownership;

import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.plaingroup.Generations;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the parts of a backlog at its new owner, from the highest {@linkplain Generations
 * generation} to the lowest. Each peer either offers its first message or reports that it has none.
 * An offer is refused until no other peer can have an earlier message. So the owner always holds a
 * prefix of the backlog, and the next owner can continue wherever this one is interrupted.
 *
 * <p>Lasts for one change of owner. Owned by the group's owner shard.
 *
 * <p>It takes whole parts: keys pass each other on disk, so single messages cannot be merged.
 */
final class BacklogMerge {
    /** By peer, the highest generation that it still has. */
    private final Map<Peer, Long> offers = new HashMap<>(0);

    /** By generation, the latest arrival number here; null before the first message. */
    private @Nullable NavigableMap<Long, Long> parts;

    /** True if that is news. */
    boolean offered(Peer peer, long generation) {
        return !Objects.equals(offers.put(peer, generation), generation);
    }

    /** Whether the peer has messages, and none of the awaited ones can have earlier ones. */
    boolean isNext(Peer peer, Collection<Peer> awaited) {
        long generation = offers.getOrDefault(peer, Generations.NONE);
        for (Peer other : awaited) {
            if (offers.getOrDefault(other, Long.MAX_VALUE) > generation) {
                return false;
            }
        }
        return generation != Generations.NONE;
    }

    boolean hasBegun() {
        return parts != null;
    }

    /**
     * @param local by generation, the latest arrival number in the local backlog
     * @param whole the generation up to which local messages follow all that will be merged
     */
    void begin(Map<Long, Long> local, long whole) {
        parts = new TreeMap<>(new TreeMap<>(local).tailMap(whole, false));
    }

    /** The arrival number for a message of that generation: behind the local part before it. */
    long nextArrival(long generation) {
        NavigableMap<Long, Long> local = Objects.requireNonNull(parts);
        long part =
                Objects.requireNonNullElse(
                        local.ceilingKey(generation),
                        Math.min(generation + 1, Generations.RETURNED - 1));
        return local.merge(part, Generations.start(part), (latest, _) -> latest + 1);
    }

    /** Whether everything that arrives joins the first part, which can thus be dispatched. */
    boolean hasOnePart() {
        return parts != null && parts.size() == 1;
    }
}
