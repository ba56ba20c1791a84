package io.rotamq.core.cluster.forward;

import io.rotamq.core.admin.trace.TraceEvent;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.cluster.forward.PendingForward.ToWorker;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.membership.RemoteSession.Effect;
import io.rotamq.core.plaingroup.BacklogEntry;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.store.MessageRef;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;

/**
 * Applies the outcome of a remote delivery to its group: credit, key locks, stored references and
 * redispatch. Owned by the sending shard.
 */
final class DeliveryOutcomes {
    private final LocalShard shard;
    private final OrderedForwards ordering;

    /** Redispatched, but not back in the backlog yet. */
    private final Deque<ToWorker> returning = new ArrayDeque<>(0);

    DeliveryOutcomes(LocalShard shard, OrderedForwards ordering) {
        this.shard = shard;
        this.ordering = ordering;
    }

    Collection<ToWorker> returning() {
        return returning;
    }

    void answered(ToWorker delivery, Frame.Answer answer, long sequence) {
        switch (answer.verdict()) {
            case ACCEPTED -> {
                updateCredit(delivery, answer.free(), sequence);
                accepted(delivery);
            }
            case TOO_LARGE -> {
                updateCredit(delivery, answer.free(), sequence);
                delivery.releaseAck();
                delivery.worker.drop(DropReason.TOO_LARGE, shard.meter(), delivery.message);
                finish(delivery);
            }
            case BUSY -> {
                Effect effect = delivery.session.refused(delivery.epoch, sequence);
                refused(delivery);
                apply(delivery, effect);
            }
            case GONE -> {
                if (delivery.session.markOffline(delivery.epoch, sequence)) {
                    workerChanged(delivery.worker);
                    refused(delivery);
                } else {
                    refused(delivery);
                    apply(delivery, Effect.CREDIT); // it may have reconnected
                }
            }
            case UNSTORABLE, NOT_OWNER -> {
                delivery.session.pause(delivery.epoch);
                refused(delivery);
            }
        }
    }

    /** No answer came. True if the delivery must be retried with the same process. */
    boolean unanswered(ToWorker delivery) {
        if (delivery.session.isKeyQueues()) {
            ordering.halt(delivery.worker.group());
        }
        if (delivery.isPinnedToPeer()) {
            delivery.releaseAck();
            releaseCredit(delivery);
            return true;
        }
        uncertain(delivery);
        if (delivery.qos == 1) {
            redispatch(delivery);
        } else if (delivery.keepsKeyLocked()) {
            // A paused peer may still deliver it. If not, the verification of locks frees the key.
            accepted(delivery);
        } else {
            delivery.releaseAck();
            finish(delivery);
        }
        return false;
    }

    /** The process is gone. QoS 2 may have reached the client, so it is dropped [MQTT-4.8.2-5]. */
    void lost(ToWorker delivery) {
        if (delivery.qos == 1) {
            uncertain(delivery);
            redispatch(delivery);
            return;
        }
        delivery.worker.drop(DropReason.UNCERTAIN, shard.meter(), delivery.message);
        finish(delivery);
    }

    /** Returns the message before the credit, so that an ordered group cannot overtake it. */
    void redispatch(ToWorker delivery) {
        Group group = delivery.worker.group();

        if (delivery.ref != null && delivery.qos == 2) {
            shard.store().markUnsent(delivery.ref);
            eraseForward(delivery);
        }
        shard.requeueLater(
                group, new BacklogEntry(delivery.message, null, delivery.lock, delivery.ref));
        returning.add(delivery);
        shard.later(returning::remove);
        if (delivery.session.isKeyQueues()) {
            ordering.halt(group);
            ordering.remove(group);
        }
        delivery.releaseAck();
        releaseCredit(delivery);
    }

    private void uncertain(ToWorker delivery) {
        shard.meter().count(Counter.CLUSTER_UNCERTAIN);
        Tracer tracer = shard.meter().tracer();
        if (tracer.isOn() && delivery.qos == 1) {
            tracer.event(TraceEvent.Step.RETURN)
                    .message(delivery.message)
                    .group(delivery.worker.group().toString())
                    .client(delivery.session.clientId())
                    .with(TraceEvent.Field.PEER, delivery.peer.name())
                    .with(TraceEvent.Field.REASON, "uncertain")
                    .record();
        }
    }

    /** Finishes a delivery that was in doubt, once the peer's receipts show whether it arrived. */
    void resolved(ToWorker delivery, boolean accepted) {
        if (accepted) {
            accepted(delivery);
        } else {
            redispatch(delivery);
        }
    }

    private void eraseForward(ToWorker delivery) {

        if (delivery.forward != null && delivery.ref != null) {
            shard.store()
                    .deleteRecord(
                            MessageRef.backlog(delivery.ref.stored(), delivery.forward.text()));
        }
    }

    private void accepted(ToWorker delivery) {
        delivery.releaseAck();
        if (delivery.keepsKeyLocked()) {
            eraseForward(delivery);
            shard.drop(delivery.ref);
            return;
        }
        if (delivery.lock != null) {
            shard.groups().keyLocks().returnedToOwner(delivery.lock);
        }
        finish(delivery);
    }

    private void refused(ToWorker delivery) {
        shard.meter().count(Counter.CLUSTER_REFUSED);
        redispatch(delivery);
    }

    private void workerChanged(Worker worker) {
        Group group = worker.group();
        group.workers().refresh(worker);
        if (group.pending() > 0) {
            shard.requestDispatch(group);
        }
    }

    /** This node is no longer responsible for the message. */
    private void finish(ToWorker delivery) {
        eraseForward(delivery);
        shard.drop(delivery.ref);
        if (delivery.lock != null) {
            shard.unlock(delivery.lock);
        }
        if (delivery.session.isKeyQueues()) {
            ordering.remove(delivery.worker.group());
        }
    }

    private void updateCredit(ToWorker delivery, int free, long sequence) {
        if (delivery.claimed) {
            delivery.claimed = false;
            apply(delivery, delivery.session.accepted(delivery.epoch, free, sequence));
        }
    }

    private void releaseCredit(ToWorker delivery) {
        if (delivery.claimed) {
            delivery.claimed = false;
            apply(delivery, delivery.session.returned(delivery.epoch));
        }
    }

    private void apply(ToWorker delivery, Effect effect) {
        Worker worker = delivery.worker;
        switch (effect) {
            case NOTHING -> {}
            case DRAINED -> shard.resumeDispatch(worker.group());
            case CREDIT -> {
                if (worker.group().pending() > 0) {
                    shard.requestDispatch(worker);
                }
            }
        }
    }
}
