package io.rotamq.core.cluster.forward;

import io.rotamq.core.cluster.forward.PendingForward.ToNode;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.StoredMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The copies for one peer that are stored here only if the peer does not confirm them soon. Until
 * one of the two happens, their publishers get no acknowledgement. This saves a commit on the
 * publisher's node. Owned by the publisher's shard.
 */
final class DeferredCopies {
    private static final long MAX_WAIT_MILLIS = 200;

    private final String recordKey;
    private final SequencedMap<ToNode, Deferral> copies = new LinkedHashMap<>();

    private @Nullable StoredMessage predecessor;

    /** The identifier is taken at once, because recovery restores copies in its order. */
    private record Deferral(MessageStore store, long messageId, long since) {}

    DeferredCopies(String recordKey) {
        this.recordKey = recordKey;
    }

    /**
     * A copy was stored with its publish, which may wait for other shards before it is written. A
     * deferred copy does not wait, so it could survive a crash without that earlier one.
     */
    void closeUntilWritten(StoredMessage earlier) {
        predecessor = earlier;
    }

    boolean isOpen() {
        return predecessor == null || predecessor.isWritten();
    }

    void add(ToNode copy, MessageStore store, long now) {
        copies.put(copy, new Deferral(store, store.ids().next(), now));
    }

    void remove(ToNode copy) {
        copies.remove(copy);
    }

    void storeIfOverdue(long now) {
        if (!copies.isEmpty() && now - copies.firstEntry().getValue().since() >= MAX_WAIT_MILLIS) {
            storeAll();
        }
    }

    void storeAll() {
        while (!copies.isEmpty()) {
            Map.Entry<ToNode, Deferral> next = copies.pollFirstEntry();
            store(next.getKey(), next.getValue().store(), next.getValue().messageId());
        }
    }

    private void store(ToNode copy, MessageStore store, long messageId) {
        StoredMessage stored = StoredMessage.immediate(messageId);
        store.put(copy.message, stored);
        MessageRef ref = MessageRef.backlog(stored, recordKey);
        ref.backlogRecord(false).put(store.journal().record());
        copy.ref = ref;
        store.journal()
                .afterCommit(
                        new Journal.Action() {
                            @Override
                            public void committed() {
                                copy.endWithholding(true);
                            }

                            @Override
                            public void failed() {
                                copy.endWithholding(false);
                            }
                        });
    }
}
