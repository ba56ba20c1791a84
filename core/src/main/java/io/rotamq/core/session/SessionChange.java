package io.rotamq.core.session;

import io.rotamq.core.publish.retained.RetainedReplay;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.store.AnsweredPublishes;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One state transition of a {@link SessionState}: the records to write for it, and its effect in
 * memory. It carries every decision already made (worker, packet identifier, sequence number), so
 * replaying it cannot fail, reads no clock and runs no strategy.
 *
 * <p>The store behaves like a compacted log: a change that ends something deletes the record of the
 * change that began it, and recovery replays the records that remain.
 */
sealed interface SessionChange {
    void write(SessionRecordWriter writer);

    void apply(SessionState state);

    /** What happens to a delivery that is removed from its session. */
    enum Disposition {
        /** Acknowledged, dropped or migrated to another node: its store reference is released. */
        DONE,
        /** Returned to its group: its store reference moves to the group's backlog. */
        RETURNED,
        /**
         * Taken by another worker, which relies on this session's record until it has written its
         * own.
         */
        REASSIGNED
    }

    /** The session's expiry, will or connection status has changed. */
    record SessionUpdated(SessionRecord record) implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.session(record);
        }

        @Override
        public void apply(SessionState state) {
            state.update(record);
        }
    }

    /** A subscription is added or replaced. */
    record SubscriptionAdded(SubscriptionRecord record) implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.subscribed(record);
        }

        @Override
        public void apply(SessionState state) {
            state.subscriptions.put(record);
        }
    }

    /** A subscription is removed. */
    record SubscriptionRemoved(SubscriptionFilter filter) implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.unsubscribed(filter);
        }

        @Override
        public void apply(SessionState state) {
            state.subscriptions.remove(filter);
        }
    }

    /** A moved session's subscription loses its record, ahead of its removal. */
    record SubscriptionErased(SubscriptionFilter filter) implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.unsubscribed(filter);
        }

        @Override
        public void apply(SessionState state) {}
    }

    /**
     * An inbound QoS 2 packet identifier starts ({@code awaitsPubrel}) or stops awaiting its
     * PUBREL.
     */
    record InboundQos2(int packetId, boolean awaitsPubrel) implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.inbound(packetId, awaitsPubrel);
        }

        @Override
        public void apply(SessionState state) {
            state.awaitsPubrel(packetId, awaitsPubrel);
        }
    }

    /** A QoS 2 publish to a stream is answered. */
    record Answered(AnsweredPublishes answered) implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.inbound(answered);
        }

        @Override
        public void apply(SessionState state) {
            state.answered(answered);
        }
    }

    /**
     * A delivery is appended to the send queue.
     *
     * @param previousRef the message's previous store reference, if any
     */
    record Queued(QueuedDelivery delivery, @Nullable MessageRef previousRef)
            implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.queued(delivery, previousRef);
        }

        @Override
        public void apply(SessionState state) {
            state.queue.add(delivery);
            state.writer.advanceSequence(delivery.ref(), false);
        }
    }

    /** Deliveries are removed from the send queue; they are listed in queue order. */
    record Dequeued(List<QueuedDelivery> deliveries, Disposition disposition)
            implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            deliveries.forEach(each -> writer.removed(each.ref(), disposition));
        }

        @Override
        public void apply(SessionState state) {
            state.queue.remove(deliveries);
        }
    }

    /**
     * A delivery is now in flight, so its PUBLISH may be sent.
     *
     * @param previousRef the message's previous store reference, if any
     * @param fromQueue whether it comes from the head of the send queue
     */
    record Sent(InflightDelivery delivery, @Nullable MessageRef previousRef, boolean fromQueue)
            implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.sent(delivery, previousRef);
        }

        @Override
        public void apply(SessionState state) {
            if (fromQueue) {
                state.queue.removeFirst();
            }
            InflightDelivery earlier = state.inflight.get(delivery.packetId);
            if (earlier != null) {
                // Another worker took the earlier delivery but crashed before recording that. The
                // client knows the later delivery by this packet identifier.
                state.inflight.remove(earlier);
                state.queue.add(earlier.asQueued());
            }
            state.inflight.add(delivery);
            state.writer.advanceSequence(delivery.ref, true);
        }
    }

    /**
     * {@link Sent} and {@link Finished} for a delivery that is not stored. It has no records, and
     * these are constants so that the usual delivery allocates no change.
     */
    enum Unstored {
        SENT,
        FINISHED;

        void apply(SessionState state, InflightDelivery delivery) {
            assert delivery.ref == null : "a stored delivery needs its records written";
            if (this == SENT) {
                state.inflight.add(delivery);
            } else {
                state.inflight.remove(delivery);
            }
        }
    }

    /** PUBREC was received: the client has the message. */
    record PubrecReceived(InflightDelivery delivery) implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.pubrecReceived(delivery);
        }

        @Override
        public void apply(SessionState state) {
            delivery.stage = InflightDelivery.Stage.RELEASED;
        }
    }

    /** A delivery is no longer in flight. */
    record Finished(InflightDelivery delivery, Disposition disposition) implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.removed(delivery.ref, disposition);
        }

        @Override
        public void apply(SessionState state) {
            state.inflight.remove(delivery);
            if (disposition == Disposition.REASSIGNED && delivery.ref != null) {
                state.writer.deleteDeliveriesSingly();
            }
        }
    }

    /**
     * A replay of retained messages did not finish at once, and is recorded so that it resumes
     * after a crash.
     */
    record ReplayRecorded(RetainedReplay replay, long id) implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.replayRecorded(id, replay.filter(), replay.sentTopics());
        }

        @Override
        public void apply(SessionState state) {
            replay.recordedAs(id);
            state.writer.markReplayRecorded();
        }
    }

    /** A replay has turned the retained message of a topic into a delivery. */
    record ReplayAdvanced(RetainedReplay replay, TopicName topic) implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.replayAdvanced(replay.id(), topic);
        }

        @Override
        public void apply(SessionState state) {
            replay.sent(topic);
        }
    }

    /** A replay of retained messages has finished or was cancelled. */
    record ReplayFinished(RetainedReplay replay) implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.replayFinished(replay.id());
        }

        @Override
        public void apply(SessionState state) {
            replay.recordedAs(0);
        }
    }

    /**
     * The session ends. Written before its deliveries are deleted, because a crash must not leave a
     * session without its messages.
     */
    record Ended() implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.ended();
        }

        @Override
        public void apply(SessionState state) {
            state.writer.close();
        }
    }

    /**
     * Deletes the remaining records of an ended session, after its groups have their messages back.
     */
    record Erased() implements SessionChange {
        @Override
        public void write(SessionRecordWriter writer) {
            writer.erase();
        }

        @Override
        public void apply(SessionState state) {
            state.clearInbound();
        }
    }
}
