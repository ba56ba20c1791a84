package io.rotamq.core.cluster.ownership;

import io.rotamq.core.cluster.forward.LocalShard;
import io.rotamq.core.plaingroup.Generations;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.store.DispatchedRecord;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.StoredMessage;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Records the messages that stay with local workers when a group's key queues move away. Their
 * locks would not survive a crash, and their arrival numbers would put them behind what has moved.
 * Owned by the group's owner shard.
 */
final class DispatchedMessages {
    private final LocalShard shard;
    private final Group group;
    private @Nullable DispatchedRecord record;
    private int uncommitted;

    DispatchedMessages(LocalShard shard, Group group) {
        this.shard = shard;
        this.group = group;
    }

    /** Records the messages; false while the hand-over must wait for the commit. */
    boolean prepareHandOver() {
        store();
        return uncommitted == 0;
    }

    /** Writes the record, unless it has them all. */
    private void store() {
        MessageStore store = shard.store();
        Set<Long> locked = locked();
        if (locked.isEmpty() || (record != null && record.messages().containsAll(locked))) {
            return;
        }
        long id = record == null ? store.ids().next() : record.id();
        record = new DispatchedRecord(id, group.toString(), locked);
        record.put(store.journal().record());
        uncommitted++;
        shard.afterCommit(-1, Journal.Action.eitherWay(() -> uncommitted--));
    }

    private Set<Long> locked() {
        Set<Long> ids = new TreeSet<>();
        for (Message message : shard.groups().keyLocks().lockedLocally(group)) {
            StoredMessage stored = message.stored();
            if (stored != null && Generations.of(message.arrival()) != Generations.RETURNED) {
                ids.add(stored.id());
            }
        }
        return ids;
    }

    /** The group has ended, or has no key queues any more. */
    void forget() {
        if (record != null) {
            record.delete(shard.store().journal().record());
        }
    }
}
