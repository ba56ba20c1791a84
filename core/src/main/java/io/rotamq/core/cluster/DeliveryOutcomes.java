package io.rotamq.core.cluster;

import io.rotamq.core.cluster.Departure.ToMember;
import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.cluster.RemoteSession.Effect;
import io.rotamq.core.durable.Keep;
import io.rotamq.core.link.Frame;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.share.Archive;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.Member;
import io.rotamq.core.share.Pending;
import io.rotamq.core.trace.TraceEvent;
import io.rotamq.core.trace.Tracer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;

/**
 * Applies the outcome of a remote delivery to its group: credit, key locks, stored references and
 * redispatch. Owned by the sending shard.
 */
final class DeliveryOutcomes {
    private final LocalShard home;
    private final Convoys convoys;

    /** Redispatched, but not back in the backlog yet. */
    private final Deque<ToMember> returning = new ArrayDeque<>(0);

    DeliveryOutcomes(LocalShard home, Convoys convoys) {
        this.home = home;
        this.convoys = convoys;
    }

    Collection<ToMember> returning() {
        return returning;
    }

    void answered(ToMember delivery, Frame.Answer answer, long order) {
        switch (answer.verdict()) {
            case ACCEPTED -> {
                updateCredit(delivery, answer.free(), order);
                accepted(delivery);
            }
            case TOO_LARGE -> {
                updateCredit(delivery, answer.free(), order);
                delivery.settle();
                delivery.member.drop(DropReason.TOO_LARGE, home.meter(), delivery.message);
                finish(delivery);
            }
            case BUSY -> {
                Effect effect = delivery.session.refused(delivery.view, order);
                refused(delivery);
                apply(delivery, effect);
            }
            case GONE -> {
                if (delivery.session.lost(delivery.view, order)) {
                    memberChanged(delivery.member);
                    refused(delivery);
                } else {
                    refused(delivery);
                    apply(delivery, Effect.ROOM); // it may have reconnected
                }
            }
            case UNSTORABLE, NOT_OWNER -> {
                delivery.session.pause(delivery.view);
                refused(delivery);
            }
        }
    }

    /** No answer came. True if the delivery must be retried with the same process. */
    boolean unanswered(ToMember delivery) {
        if (delivery.session.isLanes()) {
            convoys.halt(delivery.member.group());
        }
        if (delivery.isBound()) {
            delivery.settle();
            releaseCredit(delivery);
            return true;
        }
        uncertain(delivery);
        if (delivery.qos == 1) {
            redispatch(delivery);
        } else {
            delivery.settle();
            finish(delivery);
        }
        return false;
    }

    /** The process is gone. QoS 2 may have reached the client, so it is dropped [MQTT-4.8.2-5]. */
    void lost(ToMember delivery) {
        if (delivery.qos == 1) {
            uncertain(delivery);
            redispatch(delivery);
            return;
        }
        delivery.member.drop(DropReason.UNCERTAIN, home.meter(), delivery.message);
        finish(delivery);
    }

    /** Returns the message before the credit, so that an ordered group cannot overtake it. */
    void redispatch(ToMember delivery) {
        Group group = delivery.member.group();
        Archive archive = home.archive();
        if (archive != null && delivery.keep != null && delivery.qos == 2) {
            archive.notBegun(delivery.keep);
            eraseForward(delivery);
        }
        home.takeBackLater(
                group, new Pending(delivery.message, null, delivery.hold, delivery.keep));
        returning.add(delivery);
        home.later(returning::remove);
        if (delivery.session.isLanes()) {
            convoys.halt(group);
            convoys.leaves(group);
        }
        delivery.settle();
        releaseCredit(delivery);
    }

    private void uncertain(ToMember delivery) {
        home.meter().count(Counter.CLUSTER_UNCERTAIN);
        Tracer tracer = home.meter().tracer();
        if (tracer.isOn() && delivery.qos == 1) {
            tracer.event(TraceEvent.Step.RETURN)
                    .message(delivery.message)
                    .group(delivery.member.group().toString())
                    .client(delivery.session.clientId())
                    .with(TraceEvent.Field.PEER, delivery.peer.name())
                    .with(TraceEvent.Field.REASON, "uncertain")
                    .record();
        }
    }

    /** Finishes a delivery that was in doubt, once the peer's receipts show whether it arrived. */
    void resolved(ToMember delivery, boolean accepted) {
        if (accepted) {
            accepted(delivery);
        } else {
            redispatch(delivery);
        }
    }

    private void eraseForward(ToMember delivery) {
        Archive archive = home.archive();
        if (archive != null && delivery.forward != null && delivery.keep != null) {
            archive.erase(Keep.backlog(delivery.keep.stored(), delivery.forward.text()));
        }
    }

    private void accepted(ToMember delivery) {
        delivery.settle();
        if (delivery.isHeld()) {
            eraseForward(delivery);
            home.drop(delivery.keep);
            return;
        }
        if (delivery.hold != null) {
            home.groups().keyHolds().surrender(delivery.hold);
        }
        finish(delivery);
    }

    private void refused(ToMember delivery) {
        home.meter().count(Counter.CLUSTER_REFUSED);
        redispatch(delivery);
    }

    private void memberChanged(Member member) {
        Group group = member.group();
        group.refresh(member);
        if (group.pending() > 0) {
            home.wantsWork(group);
        }
    }

    /** This node is no longer responsible for the message. */
    private void finish(ToMember delivery) {
        eraseForward(delivery);
        home.drop(delivery.keep);
        if (delivery.hold != null) {
            home.over(delivery.hold);
        }
        if (delivery.session.isLanes()) {
            convoys.leaves(delivery.member.group());
        }
    }

    private void updateCredit(ToMember delivery, int free, long order) {
        if (delivery.claimed) {
            delivery.claimed = false;
            apply(delivery, delivery.session.accepted(delivery.view, free, order));
        }
    }

    private void releaseCredit(ToMember delivery) {
        if (delivery.claimed) {
            delivery.claimed = false;
            apply(delivery, delivery.session.returned(delivery.view));
        }
    }

    private void apply(ToMember delivery, Effect effect) {
        Member member = delivery.member;
        switch (effect) {
            case NOTHING -> {}
            case RETURNED -> home.returned(member.group());
            case ROOM -> {
                if (member.group().pending() > 0) {
                    home.wantsWork(member);
                }
            }
        }
    }
}
