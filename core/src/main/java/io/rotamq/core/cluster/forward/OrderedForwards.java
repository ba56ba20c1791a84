package io.rotamq.core.cluster.forward;

import io.rotamq.core.plaingroup.Group;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Preserves the order of messages sent to key queues on another node. Each message names its
 * predecessor and is refused if that was refused. After a refusal or a change of owner, the group
 * pauses until every message in flight is answered. Owned by the shard that owns the groups.
 */
final class OrderedForwards {
    private final LocalShard shard;
    private final Map<Group, Chain> chains = new HashMap<>();

    private static final class Chain {
        int inFlight;
        long lastId;
        boolean halted;
    }

    OrderedForwards(LocalShard shard) {
        this.shard = shard;
    }

    /** Appends a message to its group's chain; returns the id of its predecessor, or 0. */
    long append(Group group, long id) {
        Chain chain = chains.computeIfAbsent(group, _ -> new Chain());
        long previous = chain.lastId;
        chain.lastId = id;
        chain.inFlight++;
        return previous;
    }

    void halt(Group group) {
        Chain chain = chains.get(group);
        if (chain != null && !chain.halted) {
            chain.halted = true;
            group.pauseDispatch();
        }
    }

    /** Removes a message that was accepted, dropped or returned to the group. */
    void remove(Group group) {
        Chain chain = Objects.requireNonNull(chains.get(group));
        assert chain.inFlight > 0 : "an empty chain is removed";
        if (--chain.inFlight == 0) {
            chains.remove(group);
            if (chain.halted) {
                shard.resumeDispatch(group);
            }
        }
    }
}
