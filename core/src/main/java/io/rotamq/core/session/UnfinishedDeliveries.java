package io.rotamq.core.session;

import io.rotamq.core.job.retry.Failure;
import io.rotamq.core.plaingroup.BacklogEntry;
import io.rotamq.core.plaingroup.DispatchFence;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.RedeliveryOffer;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Meter;
import io.rotamq.core.session.InflightDelivery.Stage;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.session.SessionChange.Disposition;
import io.rotamq.core.store.MessageRef;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Disposes of the deliveries that a session will not complete here, because it disconnects, leaves
 * a group, loses a permission or ends. They are returned to their groups where QoS allows, and
 * otherwise counted as dropped. A short-lived view, used on the session's shard.
 */
final class UnfinishedDeliveries {
    private final Session session;
    private final SessionPort port;
    private final SessionState state;
    private final InflightTable inflight;
    private final SendQueue queue;

    UnfinishedDeliveries(Session session, SessionPort port, SessionState state) {
        this.session = session;
        this.port = port;
        this.state = state;
        this.inflight = state.inflight;
        this.queue = state.queue;
    }

    /**
     * After a disconnection, offers unacknowledged QoS 1 deliveries to the other workers of their
     * groups.
     */
    void offerToGroups() {
        Returns returns = new Returns(port);
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            Worker worker = o.worker;
            if (worker != null && o.qos == 1 && o.offer == null && mayGoToOthers(o, worker)) {
                offer(o, worker, returns);
            }
        }
        // These were queued under an earlier policy and have had no credit since, or the process
        // stopped before it could return them.
        returnQueued(worker -> worker.hasLeft() || !worker.queuesWhileOffline(), returns);
        returns.send();
    }

    /**
     * Returns a failing delivery to its group for good, so that a resumed session does not get it
     * again at once. If the group preserves order, the worker's other messages are returned too,
     * since they would overtake it.
     */
    void withdraw(Worker worker, InflightDelivery failed, Failure failure) {
        boolean ordered = worker.group().ordersAcrossWorkers();
        DispatchFence fence =
                new DispatchFence(
                        port::resumeDispatch,
                        ordered ? List.of(worker.group()) : List.of(),
                        DispatchFence.NO_EPOCH,
                        0);
        Returns returns = new Returns(port);
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            if (o == failed || (ordered && o.worker == worker && o.qos == 1)) {
                returns.add(
                        worker,
                        takeBack(o, failure.reason().label())
                                .withFailure(o == failed ? failure : null));
            }
        }
        returnQueued(other -> ordered && other == worker, returns);
        returns.send();
        fence.lift();
    }

    /**
     * Returns one delivery to its group for good, and leaves the worker's others where they are.
     */
    void withdrawOnly(Worker worker, InflightDelivery failed, Failure failure) {
        Returns returns = new Returns(port);
        returns.add(worker, takeBack(failed, failure.reason().label()).withFailure(failure));
        returns.send();
    }

    /** Returns one delivery that has not failed. */
    void giveBack(Worker worker, InflightDelivery delivery) {
        Returns returns = new Returns(port);
        returns.add(worker, takeBack(delivery, "returned"));
        returns.send();
    }

    private BacklogEntry takeBack(InflightDelivery delivery, String reason) {
        state.execute(new SessionChange.Finished(delivery, Disposition.RETURNED));
        state.traceReturn(delivery, reason);
        MessageStore messageStore = port.messageStore();
        if (delivery.qos == 2 && delivery.ref != null && messageStore != null) {
            // The client has refused it, so recovery need not fear a duplicate.
            messageStore.markUnsent(delivery.ref.inBacklog());
        }
        return backlogEntry(delivery.asQueued());
    }

    /** If the group has ended, only this session can still complete a delivery. */
    private static boolean mayGoToOthers(InflightDelivery delivery, Worker worker) {
        return worker.hasLeft()
                ? delivery.keyLock != null || !worker.group().hasEnded()
                : !worker.queuesWhileOffline();
    }

    private void offer(InflightDelivery delivery, Worker worker, Returns returns) {
        RedeliveryOffer offer = new RedeliveryOffer(session, delivery.packetId);
        delivery.offer = offer;
        state.traceReturn(delivery, "disconnected");
        returns.add(
                worker, new BacklogEntry(delivery.message, offer, delivery.keyLock, delivery.ref));
    }

    /**
     * Returns an offline worker's deliveries after its group's policy has stopped queueing for it.
     */
    void returnOffline(Worker worker) {
        if (session.outbox.snapshotted != null) {
            return;
        }
        Returns returns = new Returns(port);
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            if (o.worker == worker && o.qos == 1 && o.offer == null) {
                offer(o, worker, returns);
            }
        }
        returnQueued(other -> other == worker, returns);
        returns.send();
    }

    private void returnQueued(Predicate<Worker> whose, Returns returns) {
        if (!queue.hasShared()) {
            return;
        }
        for (QueuedDelivery queued :
                dequeue(w -> w.worker() != null && whose.test(w.worker()), Disposition.RETURNED)) {
            Worker worker = Objects.requireNonNull(queued.worker());
            returns.add(worker, backlogEntry(queued));
        }
    }

    List<QueuedDelivery> dequeue(Predicate<QueuedDelivery> which, Disposition disposition) {
        return state.execute(SessionCommands.dequeue(state, which, disposition));
    }

    /** Returns the queued deliveries of a worker that has unsubscribed. */
    void returnUnsubscribed(Worker worker) {
        Returns returns = new Returns(port);
        returnQueued(other -> other == worker, returns);
        returns.send();
    }

    /**
     * Removes the deliveries that the client may no longer receive; see {@link
     * SubscriptionEditor#removeUnauthorized}.
     */
    void revoke(Predicate<SubscriptionFilter> deniedFilter, Predicate<TopicName> deniedTopic) {
        Predicate<Worker> deniedWorker =
                m ->
                        m.hasLeft()
                                && deniedFilter.test(
                                        new SubscriptionFilter(
                                                m.group().shareName(), m.group().filter()));
        Returns returns = new Returns(port);
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            boolean toBeResent = o.stage == Stage.PUBLISHED && !(session.isOnline() && o.credited);
            if (toBeResent
                    && (o.worker == null
                            ? deniedTopic.test(o.message.topic())
                            : deniedWorker.test(o.worker))) {
                revoke(o, returns);
            }
        }
        returnQueued(deniedWorker, returns);

        for (QueuedDelivery each :
                dequeue(
                        w -> w.worker() == null && deniedTopic.test(w.message().topic()),
                        Disposition.DONE)) {
            port.meter()
                    .dropMessage(
                            DropReason.NOT_AUTHORIZED, session, each.message(), session.clientId());
        }
        returns.send();
    }

    private void revoke(InflightDelivery delivery, Returns returns) {
        RedeliveryOffer offer = delivery.offer;
        if (offer != null && (delivery.ref == null || !offer.reclaim())) {
            state.execute(new SessionChange.Finished(delivery, Disposition.REASSIGNED));
        } else if (delivery.worker != null) {
            delivery.offer = null;
            end(delivery, returns);
        } else {
            state.execute(new SessionChange.Finished(delivery, Disposition.DONE));
            port.meter()
                    .dropMessage(
                            DropReason.NOT_AUTHORIZED,
                            session,
                            delivery.message,
                            session.clientId());
        }
    }

    void offerTaken(RedeliveryOffer offer) {
        InflightDelivery delivery = inflight.get(offer.packetId());
        if (delivery != null && delivery.offer == offer) {
            removeTaken(delivery);
        }
    }

    /** Removes an offered delivery that another worker has taken. */
    void removeTaken(InflightDelivery delivery) {
        state.execute(new SessionChange.Finished(delivery, Disposition.REASSIGNED));
        if (delivery.worker != null) {
            delivery.worker.counters().countRedispatched();
        }
    }

    /** Returns the messages that groups assigned to the session after its snapshot was taken. */
    void returnShared() {
        Returns returns = new Returns(port);
        returnQueued(_ -> true, returns);
        returns.send();
    }

    /** The session has ended: returns what other workers may deliver, and drops the rest. */
    void end() {
        Returns returns = new Returns(port);
        cancelOffers();
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            end(o, returns);
        }
        returnQueued(_ -> true, returns);
        List<QueuedDelivery> rest = dequeue(_ -> true, Disposition.DONE);
        countEnded(rest, false);
        countEnded(rest, true);
        returns.send();
    }

    private void countEnded(List<QueuedDelivery> dropped, boolean stored) {
        List<Message> messages =
                dropped.stream()
                        .filter(each -> (each.ref() != null) == stored)
                        .map(QueuedDelivery::message)
                        .toList();
        Meter meter = port.meter();
        DropReason reason = session.outbox.limits.endReason();
        if (!messages.isEmpty()) {
            meter.afterDeletion(stored, () -> meter.dropMessages(reason, session, messages, null));
        }
    }

    /**
     * An offered delivery relies on this session's record. If no worker has taken it, the offer is
     * cancelled and the message is returned normally. Otherwise the new holder deletes that record
     * once it has written its own.
     */
    private void cancelOffers() {
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            RedeliveryOffer offer = o.offer;
            if (offer != null && o.ref != null && offer.reclaim()) {
                o.offer = null;
            } else if (offer != null) {
                state.execute(new SessionChange.Finished(o, Disposition.REASSIGNED));
            }
        }
    }

    /**
     * The backlog entry for a returned delivery, whose store reference now belongs to the group.
     */
    private static BacklogEntry backlogEntry(QueuedDelivery queued) {
        MessageRef ref = queued.ref();
        return new BacklogEntry(
                queued.message(), null, queued.keyLock(), ref == null ? null : ref.inBacklog());
    }

    /** Returns a message that reached a worker which can no longer take it. */
    void returnToGroup(Worker worker, QueuedDelivery queued) {
        worker.counters().countRedispatched();
        MessageStore messageStore = port.messageStore();
        if (messageStore != null) {
            messageStore.toBacklog(queued.ref());
        }
        port.returnToGroup(worker.group(), List.of(backlogEntry(queued)));
    }

    private void end(InflightDelivery delivery, Returns returns) {
        Worker worker = delivery.worker;
        if (worker != null && delivery.qos == 1) {
            state.execute(new SessionChange.Finished(delivery, Disposition.RETURNED));
            state.traceReturn(delivery, session.hasEnded() ? "session_ended" : "not_authorized");
            returns.add(worker, backlogEntry(delivery.asQueued()));
            return;
        }
        boolean stored = delivery.ref != null;
        state.execute(new SessionChange.Finished(delivery, Disposition.DONE));
        if (delivery.stage == Stage.PUBLISHED) {
            Message message = delivery.message;
            port.meter().afterDeletion(stored, () -> countSent(message, worker));
        }
        unlock(delivery.keyLock);
    }

    private void countSent(Message message, @Nullable Worker worker) {
        if (worker != null) {
            // It may have reached the client, so no other worker may get it [MQTT-4.8.2-5].
            worker.drop(DropReason.QOS2_SESSION_ENDED, port.meter(), message);
        } else {
            port.meter()
                    .dropMessage(
                            session.outbox.limits.endReason(),
                            session,
                            message,
                            session.clientId());
        }
    }

    void unlock(@Nullable KeyLock keyLock) {
        if (keyLock != null) {
            port.unlock(keyLock);
        }
    }

    /**
     * Collects the messages that a session returns at one time. Each group gets its messages in one
     * batch, so that no newer message is dispatched between them.
     */
    private static final class Returns {
        private final SessionPort port;
        private final Map<Group, List<BacklogEntry>> byGroup = new LinkedHashMap<>();

        Returns(SessionPort port) {
            this.port = port;
        }

        void add(Worker worker, BacklogEntry entry) {
            // An offered delivery is counted when it is taken: the worker may still resume it.
            if (entry.offer() == null) {
                worker.counters().countRedispatched();
            }
            byGroup.computeIfAbsent(worker.group(), group -> new ArrayList<>()).add(entry);
        }

        void send() {
            byGroup.forEach(port::returnToGroup);
        }
    }
}
