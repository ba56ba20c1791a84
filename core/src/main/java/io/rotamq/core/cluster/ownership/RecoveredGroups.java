package io.rotamq.core.cluster.ownership;

import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.durable.KeyQueueRecord;
import io.rotamq.core.share.Group;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What a node must know before it decides on a group's owner, after a start or a lost lease.
 * Thread-safe.
 */
public final class RecoveredGroups {
    /** How long a node that has lost its lease waits for its new registration. */
    private static final long REGISTRATION_TIMEOUT_MILLIS = 5_000;

    /** What the watch has shown of this process's registration. */
    private enum Registration {
        NONE,
        CURRENT,
        /** It is gone, and a new one is awaited. */
        AWAITED,
        /** It has not come in time, so the node goes on with the view that it has. */
        OVERDUE
    }

    private final Membership membership;
    private final Map<String, Long> generations = new ConcurrentHashMap<>();
    private volatile Set<String> recovering = Set.of();

    // Changed under the monitor.
    private volatile Registration registration = Registration.NONE;
    private long registrationDeadline;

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

    /**
     * The watch has shown this process's registration, and so every node that could have become an
     * owner without knowing of it. True if that is news. Called on the registry's thread.
     */
    public synchronized boolean registered() {
        boolean news = registration != Registration.CURRENT;
        registration = Registration.CURRENT;
        return news;
    }

    /**
     * The registration is gone. Until the next one, nodes that this one does not know yet may
     * become owners. True if that is news.
     */
    public synchronized boolean unregistered() {
        boolean news = registration == Registration.CURRENT;
        if (news) {
            registration = Registration.AWAITED;
            registrationDeadline = 0;
        }
        return news;
    }

    /** Ends the wait for a new registration that is overdue; true if this call has ended it. */
    public synchronized boolean giveUpRegistration(long now) {
        if (registration != Registration.AWAITED) {
            return false;
        }
        if (registrationDeadline == 0) {
            registrationDeadline = now + REGISTRATION_TIMEOUT_MILLIS;
        } else if (now >= registrationDeadline) {
            registration = Registration.OVERDUE;
        }
        return registration == Registration.OVERDUE;
    }

    /** Whether all recovered messages are in their backlogs. */
    public boolean isDone() {
        return recovering.isEmpty();
    }

    /** While it is, the group's ownership is not decided and no query is answered. */
    boolean isRecovering(String group) {
        Registration seen = registration;
        return seen == Registration.NONE
                || seen == Registration.AWAITED
                || !membership.isComplete()
                || recovering.contains(group);
    }
}
