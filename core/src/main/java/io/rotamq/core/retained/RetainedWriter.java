package io.rotamq.core.retained;

import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Frame.Version;
import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.strategy.Message;
import org.jspecify.annotations.Nullable;

/** Applies one shard's changes to the node's retained messages. Owned by the shard. */
public final class RetainedWriter {
    private static final int PURGE_STEPS = 20_000;

    /** The longest that one expiry pass over all topics takes. */
    private static final int PURGE_SECONDS = 8;

    private final EventLoop loop;
    private final RetainedStore store;

    /** Null on a standalone node. */
    private final @Nullable RetainedReplication replication;

    public RetainedWriter(
            EventLoop loop, RetainedStore store, @Nullable RetainedReplication replication) {
        this.loop = loop;
        this.store = store;
        this.replication = replication;
    }

    /** A publish with RETAIN at this node. The broker's own topics are not stored or replicated. */
    public void publish(Message message) {
        boolean internal = message.publisher().clientId().isEmpty();
        if (!internal && replication != null) {
            Version version = store.nextVersion();
            apply(message, version);
            replication.broadcast(Frame.Retained.of(message, version, loop.now()));
        } else if (!store.put(message, internal ? null : loop.storage().messageStore())) {
            dropped(message);
        }
    }

    /** A change made at another node; false if it is stale. */
    public boolean replicate(Message message, Version version) {
        loop.meter().count(Counter.CLUSTER_RETAINED);
        return apply(message, version);
    }

    private boolean apply(Message message, Version version) {
        RetainedStore.Outcome outcome =
                store.apply(message, version, loop.storage().messageStore());
        if (outcome == RetainedStore.Outcome.FULL) {
            dropped(message);
        }
        return outcome != RetainedStore.Outcome.STALE;
    }

    private void dropped(Message message) {
        LogSubject publisher = LogSubject.of("client", message.publisher().clientId());
        loop.meter().dropMessage(DropReason.RETAINED_FULL, publisher, message, null);
    }

    /** Removes a bounded number of expired messages; one shard calls it every second. */
    public void purge(long now) {
        int steps = Math.max(PURGE_STEPS, store.size() / PURGE_SECONDS);
        store.purge(steps, now, loop.storage().messageStore());
        loop.meter().add(Counter.CLUSTER_REMOVALS_FORGOTTEN, store.evictedEarly());
    }
}
