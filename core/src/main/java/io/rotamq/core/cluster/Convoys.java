package io.rotamq.core.cluster;

import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.share.Group;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Preserves the order of messages sent to key queues on another node. Each message names its
 * predecessor and is refused if that was refused. After a refusal or a change of owner, the group
 * pauses until every message in flight is answered. Owned by the shard that owns the groups.
 */
final class Convoys {
    private final LocalShard home;
    private final Map<Group, Convoy> convoys = new HashMap<>();

    private static final class Convoy {
        int open;
        long last;
        boolean halted;
    }

    Convoys(LocalShard home) {
        this.home = home;
    }

    /** Appends a message to its group's chain; returns the id of its predecessor, or 0. */
    long joins(Group group, long id) {
        Convoy convoy = convoys.computeIfAbsent(group, _ -> new Convoy());
        long before = convoy.last;
        convoy.last = id;
        convoy.open++;
        return before;
    }

    void halt(Group group) {
        Convoy convoy = convoys.get(group);
        if (convoy != null && !convoy.halted) {
            convoy.halted = true;
            group.awaitReturns();
        }
    }

    /** Removes a message that was accepted, dropped or returned to the group. */
    void leaves(Group group) {
        Convoy convoy = Objects.requireNonNull(convoys.get(group));
        if (--convoy.open == 0) {
            convoys.remove(group);
            if (convoy.halted) {
                home.returned(group);
            }
        }
    }
}
