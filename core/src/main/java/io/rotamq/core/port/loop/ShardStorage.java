package io.rotamq.core.port.loop;

import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.store.Journal;
import org.jspecify.annotations.Nullable;

/** A shard's journal. Without a store, every commit completes at once. Owned by the shard. */
public final class ShardStorage {
    private final @Nullable MessageStore messageStore;
    private final @Nullable Journal journal;

    public ShardStorage(@Nullable MessageStore messageStore) {
        this.messageStore = messageStore;
        this.journal = messageStore == null ? null : messageStore.journal();
    }

    /** Null without a store. */
    public @Nullable MessageStore messageStore() {
        return messageStore;
    }

    /** The journal position; compare two readings to learn whether anything was written. */
    public long written() {
        return journal == null ? 0 : journal.written();
    }

    /** Runs an action once everything written so far is committed. */
    public void afterCommit(Journal.Action action) {
        if (journal == null) {
            action.committed();
        } else {
            journal.afterCommit(action);
        }
    }

    /** Whether new persistent state may be accepted. */
    public boolean canStore() {
        return journal == null || journal.accepts();
    }

    /** Whether the store has failed, which lasts until a restart. */
    public boolean hasFailed() {
        return journal != null && journal.hasFailed();
    }

    /** Whether a replicated store has no quorum, so that commits wait. */
    public boolean isUnavailable() {
        return journal != null && journal.isUnavailable();
    }

    /** Submits the open batch. */
    public void flush() {
        if (journal != null) {
            journal.flush();
        }
    }

    /** Submits the open batch, unless the store already has several. */
    public void endTurn() {
        if (journal != null) {
            journal.endTurn();
        }
    }

    /** Call once a second. */
    public void tick() {
        if (messageStore != null) {
            messageStore.pager().tick();
        }
    }

    /** A message that this shard awaited is committed. */
    public void messageCommitted() {
        if (messageStore != null) {
            messageStore.pager().committed();
        }
    }
}
