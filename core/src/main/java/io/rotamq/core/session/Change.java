package io.rotamq.core.session;

import io.rotamq.core.durable.Keep;
import io.rotamq.core.durable.SessionRecord;
import io.rotamq.core.durable.SubscriptionRecord;
import io.rotamq.core.session.SendQueue.Waiting;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One state transition of a {@link SessionState}: the records to write for it, and its effect in
 * memory. It carries every decision already made (member, packet identifier, sequence number), so
 * replaying it cannot fail, reads no clock and runs no strategy.
 *
 * <p>The store behaves like a compacted log: a change that ends something deletes the record of the
 * change that began it, and recovery replays the records that remain.
 */
sealed interface Change {
    void write(Diary diary);

    void replay(SessionState state);

    /** What happens to a delivery that is removed from its session. */
    enum Fate {
        /** Acknowledged, dropped or migrated to another node: its store reference is released. */
        OVER,
        /** Returned to its group: its store reference moves to the group's backlog. */
        RETURNED,
        /**
         * Taken by another member, which relies on this session's record until it has written its
         * own.
         */
        TAKEN
    }

    /** The session's expiry, will or connection status has changed. */
    record Described(SessionRecord record) implements Change {
        @Override
        public void write(Diary diary) {
            diary.session(record);
        }

        @Override
        public void replay(SessionState state) {
            state.describe(record);
        }
    }

    /** A subscription is added or replaced. */
    record Joined(SubscriptionRecord record) implements Change {
        @Override
        public void write(Diary diary) {
            diary.subscribed(record);
        }

        @Override
        public void replay(SessionState state) {
            state.subscriptions.put(record);
        }
    }

    /** A subscription is removed. */
    record Left(SubscriptionFilter filter) implements Change {
        @Override
        public void write(Diary diary) {
            diary.unsubscribed(filter);
        }

        @Override
        public void replay(SessionState state) {
            state.subscriptions.remove(filter);
        }
    }

    /** An inbound QoS 2 packet identifier starts ({@code owned}) or stops awaiting its PUBREL. */
    record Owned(int packetId, boolean owned) implements Change {
        @Override
        public void write(Diary diary) {
            diary.inbound(packetId, owned);
        }

        @Override
        public void replay(SessionState state) {
            state.inbound.set(packetId, owned);
        }
    }

    /**
     * A delivery is appended to the send queue.
     *
     * @param before the message's previous store reference, if any
     */
    record Queued(Waiting waiting, @Nullable Keep before) implements Change {
        @Override
        public void write(Diary diary) {
            diary.waits(waiting, before);
        }

        @Override
        public void replay(SessionState state) {
            state.queue.add(waiting);
            state.diary.placed(waiting.keep(), false);
        }
    }

    /** Deliveries are removed from the send queue; they are listed in queue order. */
    record Dequeued(List<Waiting> deliveries, Fate fate) implements Change {
        @Override
        public void write(Diary diary) {
            deliveries.forEach(each -> diary.gone(each.keep(), fate));
        }

        @Override
        public void replay(SessionState state) {
            state.queue.remove(deliveries);
        }
    }

    /**
     * A delivery is now in flight, so its PUBLISH may be sent.
     *
     * @param before the message's previous store reference, if any
     * @param waited whether it comes from the head of the send queue
     */
    record Sent(Outbound outbound, @Nullable Keep before, boolean waited) implements Change {
        @Override
        public void write(Diary diary) {
            diary.sent(outbound, before);
        }

        @Override
        public void replay(SessionState state) {
            if (waited) {
                state.queue.removeFirst();
            }
            Outbound earlier = state.inflight.get(outbound.packetId);
            if (earlier != null) {
                // Another member took the earlier delivery but crashed before recording that. The
                // client knows the later delivery by this packet identifier.
                state.inflight.remove(earlier);
                state.queue.add(earlier.unsent());
            }
            state.inflight.add(outbound);
            state.diary.placed(outbound.keep, true);
        }
    }

    /** PUBREC was received: the client has the message. */
    record Received(Outbound outbound) implements Change {
        @Override
        public void write(Diary diary) {
            diary.received(outbound);
        }

        @Override
        public void replay(SessionState state) {
            outbound.stage = Outbound.Stage.RELEASED;
        }
    }

    /** A delivery is no longer in flight. */
    record Finished(Outbound outbound, Fate fate) implements Change {
        @Override
        public void write(Diary diary) {
            diary.gone(outbound.keep, fate);
        }

        @Override
        public void replay(SessionState state) {
            state.inflight.remove(outbound);
            if (fate == Fate.TAKEN && outbound.keep != null) {
                state.diary.spareDeliveries();
            }
        }
    }

    /**
     * A replay of retained messages did not finish at once, and is recorded so that it resumes
     * after a crash.
     */
    record RetainedOwed(RetainedReplay messages, long number) implements Change {
        @Override
        public void write(Diary diary) {
            diary.retainedOwed(number, messages.filter(), messages.passed());
        }

        @Override
        public void replay(SessionState state) {
            messages.recordedAs(number);
            state.diary.oweRetained();
        }
    }

    /** A replay has turned the retained message of a topic into a delivery. */
    record RetainedSent(RetainedReplay messages, TopicName topic) implements Change {
        @Override
        public void write(Diary diary) {
            diary.retainedSent(messages.number(), topic);
        }

        @Override
        public void replay(SessionState state) {
            messages.sent(topic);
        }
    }

    /** A replay of retained messages has finished or was cancelled. */
    record RetainedOver(RetainedReplay messages) implements Change {
        @Override
        public void write(Diary diary) {
            diary.retainedOver(messages.number());
        }

        @Override
        public void replay(SessionState state) {
            messages.recordedAs(0);
        }
    }

    /**
     * The session ends. Written before its deliveries are deleted, because a crash must not leave a
     * session without its messages.
     */
    record Ended() implements Change {
        @Override
        public void write(Diary diary) {
            diary.ends();
        }

        @Override
        public void replay(SessionState state) {
            state.diary.close();
        }
    }

    /**
     * Deletes the remaining records of an ended session, after its groups have their messages back.
     */
    record Erased() implements Change {
        @Override
        public void write(Diary diary) {
            diary.erase();
        }

        @Override
        public void replay(SessionState state) {
            state.inbound.clear();
        }
    }
}
