package io.rotamq.core.publish.retained;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Frame.Version;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import java.util.function.Consumer;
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

    /** See {@link RetainedStore#admits}. */
    public boolean admits(Message message) {
        return store.admits(message);
    }

    /** See {@link RetainedStore#admitsWill}. */
    public boolean admitsWill(Message will) {
        return store.admitsWill(will);
    }

    /** A publish with RETAIN at this node. The broker's own topics are not stored or replicated. */
    public void publish(Message message) {
        boolean internal = message.publisher().clientId().isEmpty();
        if (!internal && replication != null) {
            Version version;
            RetainedStore.Outcome outcome;
            // In one step, so that another node's change is either older or seen to replace this.
            synchronized (store) {
                version = store.nextVersion();
                outcome = store.applyOwn(message, version, loop.storage().messageStore());
            }
            countIfFull(outcome, message);
            replication.broadcast(Frame.Retained.of(message, version, loop.now()));
        } else if (!store.put(message, internal ? null : loop.storage().messageStore())) {
            dropped(message);
        }
    }

    /**
     * A change made at another node; false if it is stale.
     *
     * @param replaced gets the topic's previous message, if the same client had published it
     */
    public boolean replicate(Message message, Version version, Consumer<Message> replaced) {
        loop.meter().count(Counter.CLUSTER_RETAINED);
        Message before;
        RetainedStore.Outcome outcome;
        synchronized (store) {
            before = store.get(message.topic());
            outcome = store.apply(message, version, loop.storage().messageStore());
        }
        if (outcome == RetainedStore.Outcome.STALE) {
            return false;
        }
        countIfFull(outcome, message);
        if (before != null
                && before.publisher().clientId().equals(message.publisher().clientId())) {
            replaced.accept(before);
        }
        return true;
    }

    private void countIfFull(RetainedStore.Outcome outcome, Message message) {
        if (outcome == RetainedStore.Outcome.FULL) {
            dropped(message);
        }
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
