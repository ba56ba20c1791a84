package io.rotamq.core.cluster;

import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.share.Group;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Keeps in order what is on its way to lanes on other nodes. Each message names the one before, and
 * is refused if that was; once one has to come back, or the lanes move, the group sends no more
 * until all are answered. Owned by the shard that owns the groups.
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

    /** A message sets out; returns the one before it, or 0. */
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

    /** A message has arrived, is lost, or is on its way back to the group. */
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
