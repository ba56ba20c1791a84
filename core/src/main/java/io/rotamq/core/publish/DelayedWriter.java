package io.rotamq.core.publish;

import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.core.stream.DelayedStore;
import io.rotamq.core.stream.delay.DelayedReply;
import io.rotamq.core.stream.delay.DelayedTopic;
import io.rotamq.core.stream.log.AppendListener;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Appends one shard's delayed publishes to their stream, in order, and creates it if need be. */
final class DelayedWriter {
    /** The queue commits one batch at a time, so the store's own bound does not slow publishers. */
    private static final long MAX_UNCOMMITTED_BYTES = 32 << 20;

    private static final int OVERHEAD = 128;

    private final DelayedStore store;
    private final EventLoop loop;

    /** What waits for the stream's creation. */
    private final List<Write> waiting = new ArrayList<>(0);

    DelayedWriter(DelayedStore store, EventLoop loop) {
        this.store = store;
        this.loop = loop;
    }

    /** Why no publish to this {@code $delayed} topic can be stored; null if one can. */
    @Nullable Refused obstacle(TopicName topic) {
        if (TopicPermissions.delayable(topic) == null) {
            return DelayedTopic.parse(topic) == null
                    ? Refused.DELAY_MALFORMED
                    : Refused.DELAY_RESERVED;
        }
        return store.isEnabled() ? null : Refused.DELAY_WITHOUT_STORAGE;
    }

    boolean isCongested() {
        return store.uncommittedBytes().get() >= MAX_UNCOMMITTED_BYTES;
    }

    /** As of the leader's latest report; the leader decides. */
    boolean seemsFull() {
        DelayedReply.Totals totals = store.totals();
        return !store.limits().allow(totals.messages() + 1, totals.bytes() + 1);
    }

    /**
     * @param commit null if nobody waits for it
     * @param delivered a subscription of the {@code $delayed} topic has it, so no limit refuses it
     */
    void append(
            Publish publish, Publisher from, @Nullable PendingCommit commit, boolean delivered) {
        Write write = new Write(publish, from.clientId(), commit, delivered);
        if (from.isExempt()) {
            StreamRecord.exempt(write.record);
        }
        store.uncommittedBytes().addAndGet(write.cost());
        if (waiting.isEmpty() && store.append(write.record, loop.index(), write)) {
            return;
        }
        waiting.add(write);
        if (waiting.size() == 1) {
            store.create(() -> loop.execute(this::created));
        }
    }

    private void created() {
        List<Write> all = List.copyOf(waiting);
        waiting.clear();
        for (Write write : all) {
            if (!store.append(write.record, loop.index(), write)) {
                write.appended(false);
            }
        }
    }

    /** Reports the outcome to the publisher, or counts a drop if it will not hear of it. */
    private final class Write implements AppendListener {
        final byte[] record;
        private final TopicName topic;
        private final String clientId;
        private final @Nullable AppendListener publisher;
        private final boolean delivered;

        Write(Publish publish, String clientId, @Nullable PendingCommit commit, boolean delivered) {
            this.record = StreamRecord.encode(publish, clientId, "", 0);
            this.topic = publish.topic();
            this.clientId = clientId;
            this.publisher = commit == null ? null : commit.awaitAppend(Refused.DELAY_FULL);
            this.delivered = delivered;
        }

        long cost() {
            return (long) record.length + OVERHEAD;
        }

        @Override
        public void appended(boolean stored) {
            store.uncommittedBytes().addAndGet(-cost());
            if (publisher != null) {
                publisher.appended(stored);
            } else if (!stored) {
                loop.meter().dropWithoutLoss(DropReason.STORAGE, 1, subject(), topic);
            }
        }

        @Override
        public void refused() {
            store.uncommittedBytes().addAndGet(-cost());
            if (publisher == null) {
                loop.meter().dropWithoutLoss(DropReason.STREAM_LIMIT, 1, subject(), topic);
            } else if (delivered) {
                loop.meter().drop(DropReason.NOT_DELAYED, 1, subject(), topic);
                publisher.appended(true);
            } else {
                publisher.refused();
            }
        }

        private LogSubject subject() {
            return LogSubject.of("client", clientId);
        }
    }
}
