package io.rotamq.core.cluster.ownership;

import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.store.KeyQueueRecord;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * What a node must know before it decides on a group's owner, after a start or a lost lease.
 * Thread-safe.
 */
public final class RecoveredGroups {

    private final Membership membership;
    private final Map<String, Long> generations = new ConcurrentHashMap<>();
    private volatile Set<String> recovering = Set.of();

    /** Whether the watch shows this process's registration. */
    private final AtomicBoolean registered = new AtomicBoolean();

    public RecoveredGroups(Membership membership) {
        this.membership = membership;
    }

    public void restore(KeyQueueRecord record) {
        generations.put(record.group(), record.generation());
    }

    /** The stored generation; null if there is none, or the group's state has taken it over. */
    @Nullable Long generation(Group group) {
        return generations.get(group.toString());
    }

    void forgetGeneration(Group group) {
        generations.remove(group.toString());
    }

    boolean hasUnplaced(Group group) {
        return recovering.contains(group.toString());
    }

    /** Names the groups with messages that are not in their backlogs yet; true if that is news. */
    public boolean recovering(Set<String> groups) {
        boolean changed = !groups.equals(recovering);
        recovering = groups;
        return changed;
    }

    /**
     * The watch has shown this process's registration, and so every node that could have become an
     * owner without knowing of it. True if that is news. Called on the registry's thread.
     */
    public boolean registered() {
        return !registered.getAndSet(true);
    }

    /**
     * The registration is gone. Until the next one, nodes that this one does not know yet may
     * become owners. True if that is news.
     */
    public boolean unregistered() {
        return registered.getAndSet(false);
    }

    /** Whether all recovered messages are in their backlogs. */
    public boolean isDone() {
        return recovering.isEmpty();
    }

    /** While it is, the group's ownership is not decided and no query is answered. */
    boolean isRecovering(String group) {
        return !registered.get() || !membership.isComplete() || recovering.contains(group);
    }
}
