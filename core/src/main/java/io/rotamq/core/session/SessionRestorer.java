package io.rotamq.core.session;

import io.rotamq.core.plaingroup.Generations;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Counter;
import io.rotamq.core.publish.index.Replay;
import io.rotamq.core.publish.retained.RetainedReplay;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.ReplayRecord;
import io.rotamq.core.store.SegmentRecord;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.core.store.WaitRecord;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a session from records, by turning them back into the {@linkplain SessionChange changes}
 * that wrote them. Records from the local store are only replayed; those of a migration snapshot
 * are also written. In-flight deliveries keep their packet identifiers [MQTT-4.4.0-1]. Runs on the
 * session's shard or, during recovery, before the shard starts.
 */
public final class SessionRestorer {
    private final Session session;
    private final SessionPort port;
    private final SessionState state;

    private @Nullable Grant lastGrant;

    SessionRestorer(Session session) {
        this.session = session;
        this.port = session.port;
        this.state = session.state();
    }

    /** Restores the session record; call this first. */
    public void restore(SessionRecord record) {
        state.apply(new SessionChange.SessionUpdated(record));
    }

    /** Restores a stored subscription; call in order of creation. */
    public void restore(SubscriptionRecord record) {
        state.apply(subscriptionAdded(record));
    }

    /** Restores the paged part of the queue; call before restoring deliveries. */
    public void restorePages(List<SegmentRecord> segments) {
        state.queue.beginPaging(new SessionPages(session, segments));
    }

    /** Adds a subscription of a migration snapshot, with a new generation of this node. */
    void importRecord(SubscriptionRecord imported, long generation) {
        state.execute(
                subscriptionAdded(
                        new SubscriptionRecord(
                                state.record().id(),
                                imported.filter(),
                                imported.options(),
                                imported.identifier(),
                                generation,
                                generation,
                                imported.keys())));
    }

    private SessionChange subscriptionAdded(SubscriptionRecord record) {
        if (state.subscriptions.exceedsLimits(record.filter())) {
            port.meter().count(Counter.SUBSCRIPTIONS_BEYOND);
        }
        return new SessionChange.SubscriptionAdded(record);
    }

    /**
     * Resumes an interrupted replay of retained messages; call after restoring the subscriptions.
     *
     * @param retained the retained messages that match now
     * @param sentTopics the topics that were already sent
     * @return false if the subscription no longer exists
     */
    public boolean replay(
            ReplayRecord record, Replay<Message> retained, Set<TopicName> sentTopics) {
        SubscriptionFilter filter = record.filter();
        Subscription subscription = filter == null ? null : state.subscriptions.get(filter);
        if (filter == null || subscription == null) {
            return false;
        }
        RetainedReplay messages = new RetainedReplay(filter, retained, subscription.grant(), true);
        sentTopics.forEach(topic -> state.apply(new SessionChange.ReplayAdvanced(messages, topic)));
        state.apply(new SessionChange.ReplayRecorded(messages, record.id()));
        session.outbox.replays().restore(messages);
        return true;
    }

    /**
     * Restores a stored delivery; call in sequence order, after the subscriptions of all sessions.
     */
    public void restore(DeliveryRecord record, Message message) {
        StoredMessage stored = Objects.requireNonNull(message.stored());
        stored.addRecoveredReference();
        MessageRef ref =
                new MessageRef(stored, record.session(), record.sequence(), record.group());
        Grant grant = sameOrNew(record.options());
        Worker worker = worker(record.group(), grant);
        KeyLock keyLock = worker == null ? null : worker.group().restoreLock(message);
        changes(record, new QueuedDelivery(message, grant, worker, keyLock, ref), state::apply);
    }

    /** Restores the wait for earlier owners; call after restoring the deliveries. */
    public void restore(WaitRecord record) {
        new MigratingDeliveries(session).restoreWait(record);
    }

    /** Adds a delivery of a migration snapshot; call in sequence order. */
    void importRecord(DeliveryRecord record, Message imported) {
        Grant grant = grant(record.options());
        Worker worker = worker(record.group(), grant);
        Message message =
                worker != null && worker.group().ordersByKey()
                        ? imported.withArrival(Generations.dispatched(record.sequence()))
                        : imported;
        KeyLock keyLock = worker == null ? null : port.adoptLock(worker.group(), message);
        QueuedDelivery queued = new QueuedDelivery(message, grant, worker, keyLock, null);
        changes(record, queued.withRef(state.writer.nextRef(queued)), state::execute);
    }

    /** Reuses the previous delivery's grant if it is equal, as it mostly is, to save memory. */
    private Grant sameOrNew(DeliveryRecord.Options options) {
        Grant before = lastGrant;
        if (before != null
                && before.qos() == options.qos()
                && before.noLocal() == options.noLocal()
                && before.retainAsPublished() == options.retainAsPublished()
                && Arrays.equals(before.identifiers(), options.identifiers())
                && Arrays.equals(before.generations(), options.generations())) {
            return before;
        }
        Grant next = grant(options);
        lastGrant = next;
        return next;
    }

    static Grant grant(DeliveryRecord.Options options) {
        return new Grant(
                options.qos(),
                options.noLocal(),
                options.retainAsPublished(),
                options.identifiers(),
                options.generations());
    }

    /** Emits the changes that bring a delivery to its recorded stage. */
    private static void changes(
            DeliveryRecord record, QueuedDelivery queued, Consumer<SessionChange> sink) {
        if (record.stage() == DeliveryRecord.Stage.QUEUED) {
            sink.accept(new SessionChange.Queued(queued, null));
            return;
        }
        InflightDelivery delivery =
                new InflightDelivery(
                        queued, queued.ref(), record.packetId(), record.options().replayed());
        delivery.sent = true;
        sink.accept(new SessionChange.Sent(delivery, null, false));
        if (record.stage() == DeliveryRecord.Stage.RELEASED) {
            sink.accept(new SessionChange.PubrecReceived(delivery));
        }
    }

    /**
     * Null for a non-shared delivery, or if the group has ended. A session that has left the group
     * completes what it was sent, and returns the rest when it ends.
     */
    private @Nullable Worker worker(String group, Grant grant) {
        SubscriptionFilter filter = group.isEmpty() ? null : SubscriptionFilter.parse(group);
        return filter == null ? null : state.subscriptions.workerOrFormer(filter, grant);
    }
}
