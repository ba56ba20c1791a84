package io.rotamq.core.publish.route;

import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.publish.index.Ranked;
import io.rotamq.core.publish.index.Ranks;
import org.jspecify.annotations.Nullable;

/**
 * The destinations of one topic filter: its groups, and the shards and other nodes with non-shared
 * subscribers. Immutable; adding or removing a group is cheap however many there are.
 */
public final class FilterRoute {
    public static final FilterRoute NONE = new FilterRoute(0, 0, Ranks.none());

    private final long shards;
    private final long peers;
    private final Ranks<Entry> groups;

    /** Built on first use; racing threads build equal arrays. */
    private Group @Nullable [] array;

    private FilterRoute(long shards, long peers, Ranks<Entry> groups) {
        this.shards = shards;
        this.peers = peers;
        this.groups = groups;
    }

    /**
     * A group in a route.
     *
     * @param position orders the groups by creation
     */
    public record Entry(long position, Group group) implements Ranked {}

    /** Bit set of shard indexes. */
    public long shards() {
        return shards;
    }

    /** Bit set of slots of other nodes. */
    public long peers() {
        return peers;
    }

    /** The caller must not modify the array. */
    public Group[] groups() {
        Group[] built = array;
        if (built == null) {
            built = new Group[groups.size()];
            for (int i = 0; i < built.length; i++) {
                built[i] = groups.get(i).group();
            }
            array = built;
        }
        return built;
    }

    public FilterRoute withShard(int shard) {
        return (shards & 1L << shard) != 0
                ? this
                : new FilterRoute(shards | 1L << shard, peers, groups);
    }

    /** Null if no destination remains. */
    public @Nullable FilterRoute withoutShard(int shard) {
        return new FilterRoute(shards & ~(1L << shard), peers, groups).orNull();
    }

    public FilterRoute withPeer(int slot) {
        return (peers & 1L << slot) != 0
                ? this
                : new FilterRoute(shards, peers | 1L << slot, groups);
    }

    /** Null if no destination remains. */
    public @Nullable FilterRoute withoutPeer(int slot) {
        return new FilterRoute(shards, peers & ~(1L << slot), groups).orNull();
    }

    public FilterRoute with(Entry group) {
        return new FilterRoute(shards, peers, groups.with(group));
    }

    /** Null if no destination remains. */
    public @Nullable FilterRoute without(Entry group) {
        int at = groups.find(group.position());
        return at < 0 ? this : new FilterRoute(shards, peers, groups.without(at)).orNull();
    }

    private @Nullable FilterRoute orNull() {
        return shards == 0 && peers == 0 && groups.size() == 0 ? null : this;
    }
}
