package io.rotamq.core.plaingroup;

import io.rotamq.core.durablegroup.source.BacklogSink;
import io.rotamq.core.plaingroup.strategy.Candidate;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.publish.index.IndexedHeap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches messages from a backlog's queues to workers, and drops those that no worker can ever
 * take. Runs on the group's owner shard.
 */
final class BacklogDispatcher {
    /** The outcome of an attempt to dispatch one message. */
    enum Outcome {
        /**
         * It has left the backlog: dispatched, delayed, dropped, or resumed by the offering worker.
         */
        REMOVED,
        /** It must go to one particular worker, which is connected but full. */
        AWAITS_MEMBER,
        /** Any worker may have it, but none can take it now. */
        AWAITS_ANY_MEMBER
    }

    private final GroupPort port;
    private final Dispatcher dispatcher;
    private final BacklogAccounting accounting;
    private final BacklogLimiter limiter;
    private final RetryScheduler retries;

    private @Nullable BacklogQueue dispatching;

    BacklogDispatcher(
            GroupPort port,
            Dispatcher dispatcher,
            BacklogAccounting accounting,
            BacklogLimiter limiter,
            RetryScheduler retries) {
        this.retries = retries;
        this.port = port;
        this.dispatcher = dispatcher;
        this.accounting = accounting;
        this.limiter = limiter;
    }

    /**
     * Whether a message of that queue is being dispatched; the queue is checked again afterwards.
     */
    @SuppressWarnings("ReferenceEquality") // compares by identity
    boolean isDispatching(BacklogQueue queue) {
        return dispatching == queue;
    }

    boolean isBusy() {
        return dispatching != null;
    }

    /**
     * Dispatches the queues of a wait list, oldest message first, until one has to stay in the
     * list.
     */
    void dispatch(Group group, IndexedHeap<BacklogQueue> waitList) {
        while (!waitList.isEmpty()) {
            BacklogQueue queue = waitList.first();
            if (dispatchHead(group, queue)) {
                if (queue.isReady() && !queue.waitsIn(waitList)) {
                    // Its key was locked and released again at once, as happens at QoS 0.
                    group.backlog.park(queue, waitList);
                }
            } else if (queue.waitsIn(waitList)) {
                return;
            }
        }
    }

    /** Dispatches one queue, which is in no wait list, for as long as workers take its messages. */
    void dispatch(Group group, BacklogQueue queue) {
        boolean dispatched = true;
        while (dispatched && queue.isReady()) {
            dispatched = dispatchHead(group, queue);
        }
    }

    /**
     * Dispatches the head of a queue, or else moves the queue to the right wait list and returns
     * false.
     */
    private boolean dispatchHead(Group group, BacklogQueue queue) {
        BacklogEntry first = Objects.requireNonNull(queue.peek());
        Outcome outcome = tryDispatch(group, queue, first);
        if (outcome == Outcome.REMOVED) {
            group.backlog.poll(queue);
            limiter.releaseIfDrained(group, queue);
            return true;
        }
        park(group, queue, outcome);
        return false;
    }

    /** Moves a queue to the wait list that a failed attempt calls for. */
    void park(Group group, BacklogQueue queue, Outcome outcome) {
        Backlog backlog = group.backlog;
        if (outcome == Outcome.AWAITS_MEMBER) {
            Candidate owner = Objects.requireNonNull(dispatcher.attempt().awaited());
            backlog.park(queue, Worker.of(owner).waitList());
        } else {
            backlog.park(queue, backlog.unassigned(queue.isQos0()));
        }
    }

    /** Tries to dispatch one message, which is the head of the queue or would be its only entry. */
    Outcome tryDispatch(Group group, BacklogQueue queue, BacklogEntry next) {
        assert !queue.isBlocked() : "a message would overtake a delivery or retry of its key";
        Message message = next.message();
        if (!next.isOpen() || message.isExpired(port.now())) {
            accounting.discard(group, next, DropReason.EXPIRED);
            return Outcome.REMOVED;
        }
        if (group.isPaused()) {
            return Outcome.AWAITS_ANY_MEMBER;
        }
        Outcome delayed = retries.resumeDelay(group, next);
        if (delayed != null) {
            return delayed;
        }
        BacklogSink sink = group.sink();
        if (sink != null && group.backlog.policy().keyOwner() == null) {
            return divert(group, next, sink);
        }
        Worker worker = dispatcher.choose(group, group.backlog.policy(), message, queue);
        if (group.isPaused()) {
            // A worker has just disconnected, and its messages must be dispatched first.
            if (worker != null) {
                dispatcher.returnCredit(worker, message);
            }
            return Outcome.AWAITS_ANY_MEMBER;
        }
        if (worker != null) {
            dispatching = queue;
            deliver(group, queue, next, worker);
            dispatching = null;
            return Outcome.REMOVED;
        }
        if (dispatcher.attempt().awaited() != null) {
            return Outcome.AWAITS_MEMBER;
        }
        DropReason reason = dispatcher.dropReason(group, message);
        if (reason == null) {
            return Outcome.AWAITS_ANY_MEMBER;
        }
        accounting.discard(group, next, reason);
        return Outcome.REMOVED;
    }

    private Outcome divert(Group group, BacklogEntry next, BacklogSink sink) {
        if (!sink.hasRoom()) {
            return Outcome.AWAITS_ANY_MEMBER;
        }
        if (next.take()) {
            sink.take(next.message(), next.ref());
            accounting.endPreviousDelivery(next);
        } else {
            group.backlog.resumed(next);
        }
        accounting.dequeued(group, next);
        return Outcome.REMOVED;
    }

    /**
     * The key lock for a new delivery, if any. A returned message that is forwarded to the owner of
     * its key queue keeps its earlier lock until that node has it.
     */
    private static @Nullable KeyLock lockFor(
            Group group, BacklogQueue queue, BacklogEntry next, Worker worker) {
        Backlog backlog = group.backlog;
        KeyLock before = next.keyLock();
        if (!backlog.policy().locksKeysLocally()) {
            boolean forwarded = before != null && backlog.policy().keyOwner() != null;
            if (forwarded && before != null && !before.hasEnded()) {
                before.returnedEntry = null;
                backlog.assign(before);
            }
            return forwarded ? before : null;
        }
        KeyLock keyLock = backlog.lock(queue, group, next.message());
        keyLock.remote = !worker.recipient().isLocal();
        return keyLock;
    }

    private void deliver(Group group, BacklogQueue queue, BacklogEntry next, Worker worker) {
        Message message = next.message();
        Grant grant = dispatcher.attempt().grant();
        long epoch = dispatcher.attempt().epoch();
        Backlog backlog = group.backlog;
        if (next.take()) {
            port.deliver(
                    worker, grant, message, epoch, lockFor(group, queue, next, worker), next.ref());
            if (backlog.policy().keyOwner() == null) {
                accounting.endPreviousDelivery(next);
            } else {
                accounting.notifyOfferer(next);
            }
        } else {
            // The offering worker resumed it after the check in tryDispatch().
            dispatcher.returnCredit(worker, message);
            backlog.resumed(next);
        }
        accounting.dequeued(group, next);
    }
}
