package io.rotamq.core.durablegroup.conversion;

import io.rotamq.core.durablegroup.binding.GroupHost;
import io.rotamq.core.durablegroup.source.BacklogSink;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Appends a plain group's backlog to a stream, for that group alone. One batch is in flight at a
 * time, and a partition fails a batch only from some record on, so retries keep the order. Owned by
 * the group's owner shard.
 */
final class BacklogAppender implements BacklogSink {
    static final int MAX_BATCH = 2_048;
    private static final long MAX_BATCH_BYTES = 2 << 20;
    private static final long RETRY_MILLIS = 500;

    private final GroupHost host;
    private final TargetStream stream;
    private final SubscriptionFilter group;
    private final long groupId;
    private final EventLoop loop;
    private final List<Item> batch = new ArrayList<>();
    private long batchBytes;
    private int awaited;
    private boolean sent;
    private volatile boolean started;
    private volatile boolean closed;

    private static final class Item {
        final Message message;
        final @Nullable MessageRef ref;
        boolean stored;

        Item(Message message, @Nullable MessageRef ref) {
            this.message = message;
            this.ref = ref;
        }
    }

    BacklogAppender(GroupHost host, TargetStream stream, GroupDefinition definition) {
        this.host = host;
        this.stream = stream;
        this.group = definition.group();
        this.groupId = definition.id();
        this.loop = host.loop(host.routes().ownerOf(group));
    }

    EventLoop loop() {
        return loop;
    }

    /** Any thread. */
    void start() {
        started = true;
        requestDispatch();
    }

    /** The group has been deleted. Any thread. */
    void close() {
        closed = true;
        requestDispatch();
    }

    /** The messages that it has taken and the stream has yet to commit. */
    int uncommitted() {
        return batch.size();
    }

    @Override
    public long groupId() {
        return groupId;
    }

    @Override
    public long stream() {
        return stream.id();
    }

    @Override
    public boolean hasRoom() {
        return started && !sent && batch.size() < MAX_BATCH && batchBytes < MAX_BATCH_BYTES;
    }

    @Override
    public void take(Message message, @Nullable MessageRef ref) {
        if (batch.isEmpty()) {
            loop.execute(this::send);
        }
        // The session that offered the message may end before the commit.
        MessageStore store = loop.storage().messageStore();
        batch.add(new Item(message, store == null ? ref : store.toBacklog(ref)));
        batchBytes += message.size();
    }

    private void send() {
        sent = true;
        awaited = batch.size();
        long now = loop.now();
        for (Item item : List.copyOf(batch)) {
            stream.appendFor(
                    groupId, item.message, now, loop.index(), stored -> appended(item, stored));
        }
    }

    private void appended(Item item, boolean stored) {
        item.stored = stored;
        if (--awaited > 0) {
            return;
        }
        MessageStore store = loop.storage().messageStore();
        for (Item each : batch) {
            if ((each.stored || closed) && each.ref != null && store != null) {
                store.drop(each.ref);
            }
        }
        batch.removeIf(each -> each.stored);
        if (closed && !batch.isEmpty()) {
            loop.meter()
                    .drop(
                            DropReason.PURGED,
                            batch.size(),
                            LogSubject.of("group", group.toString()),
                            null);
            batch.clear();
        }
        if (batch.isEmpty()) {
            sent = false;
            batchBytes = 0;
            requestDispatch();
        } else {
            loop.schedule(loop.now() + RETRY_MILLIS, this::send);
        }
    }

    private void requestDispatch() {
        Group live = host.routes().group(group);
        if (live != null) {
            host.requestDispatch(live);
        }
    }
}
