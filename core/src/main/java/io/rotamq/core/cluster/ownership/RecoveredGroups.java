package io.rotamq.core.cluster.ownership;

import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.durable.KeyQueueRecord;
import io.rotamq.core.share.Group;
import io.rotamq.mqtt.Internal;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** What recovery has found that a group's owner depends on. Thread-safe. */
@Internal
public final class RecoveredGroups {
    private final Membership membership;
    private final Map<String, Long> generations = new ConcurrentHashMap<>();
    private volatile Set<String> recovering = Set.of();

    public RecoveredGroups(Membership membership) {
        this.membership = membership;
    }

    public void restore(KeyQueueRecord record) {
        generations.put(record.group(), record.generation());
    }

    @Nullable Long takeGeneration(Group group) {
        return generations.remove(group.toString());
    }

    /** Names the groups with messages that are not in their backlogs yet; true if that is news. */
    public boolean recovering(Set<String> groups) {
        boolean changed = !groups.equals(recovering);
        recovering = groups;
        return changed;
    }

    /** Whether all recovered messages are in their backlogs. */
    public boolean isDone() {
        return recovering.isEmpty();
    }

    /** While it is, the group's ownership is not decided and no query is answered. */
    boolean isRecovering(String group) {
        return !membership.isComplete() || recovering.contains(group);
    }
}
