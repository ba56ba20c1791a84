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
 * One step of a {@link SessionState}: which records say it, and what it does. It holds what was
 * decided (member, packet identifier, place), so its replay refuses nothing, reads no clock and
 * runs no strategy.
 *
 * <p>The store is a log that is compacted by key: a change that ends something deletes the record
 * of the change that began it, and recovery replays those that are left.
 */
sealed interface Change {
    void write(Diary diary);

    void replay(SessionState state);

    /** What becomes of a delivery that leaves its session. */
    enum Fate {
        /** Acknowledged, dropped, or with another node. */
        OVER,
        /** Its group is owed it again. */
        RETURNED,
        /** Another member has it, and rests on its record here until it has one of its own. */
        TAKEN
    }

    /** How the session is: expiry, will, whether its client is there. */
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

    /** A subscription is made or replaced. */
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

    /** A subscription ends. */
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

    /** A QoS 2 publish of the client is the broker's, or is not any more. */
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
     * A delivery waits for its client.
     *
     * @param before what has kept its message so far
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

    /** Deliveries wait no more; in the order of the queue. */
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
     * A PUBLISH may be sent.
     *
     * @param before what has kept its message so far
     * @param waited whether it is the first of the queue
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
                // Taken by another member, who did not get to write that down; the client knows the
                // later delivery by this identifier.
                state.inflight.remove(earlier);
                state.queue.add(earlier.unsent());
            }
            state.inflight.add(outbound);
            state.diary.placed(outbound.keep, true);
        }
    }

    /** PUBREC: the client has the message. */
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

    /** A delivery is in flight no more. */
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
     * Retained messages for a subscription take longer than one turn: they are to go on after a
     * crash.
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

    /** One of them has become a delivery. */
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

    /** All were sent, or are not wanted any more. */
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
     * The session ends; before anything that it is owed goes, for a crash must not leave a session
     * without its messages.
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

    /** After its end, when groups have what is theirs: nothing of it stays. */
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
