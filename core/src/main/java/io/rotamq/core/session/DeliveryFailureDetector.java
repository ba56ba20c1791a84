package io.rotamq.core.session;

import io.rotamq.core.job.JobResult;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.retry.Failure;
import io.rotamq.core.retry.FailureCounts;
import io.rotamq.core.retry.FailureReason;
import io.rotamq.core.retry.LikeliestCause;
import io.rotamq.core.retry.Suspicion;
import io.rotamq.core.share.DispatchFence;
import io.rotamq.core.share.Member;
import io.rotamq.mqtt.ReasonCode;
import org.jspecify.annotations.Nullable;

/**
 * Detects a group member's failed delivery attempts: a rejection, an acknowledgement that is
 * overdue, and the message that most likely ended a connection. Owned by the session's shard.
 *
 * <p>Only one delivery fails per connection, so that prefetched messages do not share the fate of a
 * poison message ({@link LikeliestCause}). All of them become suspects, and a lost connection gives
 * up only a message that ran alone ({@link Suspicion}).
 */
final class DeliveryFailureDetector {
    private static final EventType FAILING = EventType.warning("delivery_keeps_failing");

    /** From this failure on a message is logged. */
    private static final int REPEATED = 3;

    private final Session session;
    private final SessionPort port;
    private final InflightTable inflight;
    private final FailureCounts counts;

    /**
     * The oldest delivery with an acknowledgement timeout, and the time when it became the oldest.
     */
    private @Nullable InflightDelivery timed;

    private long timedSince;

    /** How many deliveries without a timeout were ahead of it at the last poll. */
    private int ahead;

    private boolean timedOut;
    private boolean givenBack;
    private long withdrawnEpoch = DispatchFence.NO_EPOCH;

    DeliveryFailureDetector(
            Session session, SessionPort port, InflightTable inflight, FailureCounts counts) {
        this.session = session;
        this.port = port;
        this.inflight = inflight;
        this.counts = counts;
    }

    /**
     * Disconnects a member whose acknowledgement is overdue. Polled, so that a delivery needs no
     * timer and a timeout that is set later applies to a worker that hangs already.
     *
     * @return whether to poll again
     */
    boolean checkAckTimeout(long now) {
        session.groups.measureJobs(now, inflight);
        InflightDelivery oldest = session.isOnline() ? inflight.first() : null;
        int aheadBefore = ahead;
        for (ahead = 0; oldest != null && ackTimeout(oldest) == 0; ahead++) {
            oldest = oldest.next;
        }
        if (oldest != timed || ahead < aheadBefore) {
            timed = oldest;
            timedSince = now;
        } else if (oldest != null
                && now - timedSince >= ackTimeout(oldest)
                && !isExtended(oldest)) {
            timedOut = true;
            port.meter().count(Counter.ACK_TIMEOUTS);
            port.disconnect(
                    session,
                    ReasonCode.QUOTA_EXCEEDED,
                    "no acknowledgement within sharing.ack-timeout ("
                            + ackTimeout(oldest)
                            + " ms) for "
                            + subscription(oldest));
        }
        return session.isOnline() && hasSharedInFlight();
    }

    private boolean isExtended(InflightDelivery delivery) {
        ExplicitDeliveries explicit = session.outbox.sender.explicit;
        return explicit != null && explicit.isExtended(delivery);
    }

    private static long ackTimeout(InflightDelivery delivery) {
        Member member = delivery.member;
        return member == null || !delivery.isOnWire()
                ? 0
                : member.group().settings().retry().ackTimeout();
    }

    /** The connection is about to end through no fault of its deliveries. */
    void spareAll() {
        givenBack = true;
    }

    /**
     * Counts the failed attempt, and withdraws its message from the session if it keeps failing.
     */
    void connectionEnded(UnfinishedDeliveries unfinished) {
        FailureReason reason = timedOut ? FailureReason.ACK_TIMEOUT : FailureReason.DISCONNECTED;
        InflightDelivery failed = timedOut ? timed : likeliestCause();
        timed = null;
        timedOut = false;
        givenBack = false;
        Member member = failed == null ? null : failed.member;
        if (failed == null || member == null || member.group().hasEnded()) {
            return;
        }
        RetryPolicy policy = member.group().settings().retry();
        if (reason == FailureReason.DISCONNECTED) {
            suspectAll();
            int failures = counts.failures(subscription(failed), failed.message);
            if (policy.isExhausted(failures + 1) && inflight.sharedOnWire() > 1) {
                return;
            }
        }
        boolean mayBeOvertaken = member.group().ordersByKey() || !member.group().hasAffinity();
        if (reason == FailureReason.ACK_TIMEOUT && mayBeOvertaken) {
            deferNeighbours(member, failed, unfinished);
        }
        Failure failure = new Failure(charge(failed), reason, session.clientId());
        // A QoS 2 exchange can only be completed by this session [MQTT-4.8.2-4].
        boolean withdrawn =
                failed.qos == 1
                        && (policy.isExhausted(failure.attempts())
                                || policy.delayAfter(failure.attempts()) > 0);
        if (withdrawn || failure.attempts() >= REPEATED) {
            log(member, failed, failure);
        }
        if (withdrawn) {
            withdrawnEpoch = session.window().epoch();
            unfinished.withdraw(member, failed, failure);
        }
    }

    private void suspectAll() {
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            Member member = o.member;
            if (member != null
                    && o.isOnWire()
                    && !member.hasLeft()
                    && member.group().settings().retry().maximumAttempts() > 0) {
                counts.setSuspect(subscription(o), o.message, true);
            }
        }
    }

    /**
     * Deliveries that time out together again and again may all be bad. They are put behind the
     * group's other messages without being charged, since they would fill every new window.
     */
    private void deferNeighbours(
            Member member, InflightDelivery failed, UnfinishedDeliveries unfinished) {
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            boolean neighbour = o.member == member && o != failed && o.qos == 1 && o.isOnWire();
            int earlier =
                    neighbour ? counts.countUnacknowledged(subscription(o), o.message) - 1 : 0;
            if (earlier > 0) {
                unfinished.withdrawOnly(
                        member,
                        o,
                        new Failure(earlier, FailureReason.ACK_TIMEOUT, session.clientId(), false));
            }
        }
    }

    /** Returns a rejected delivery to its group; false if the group discards it. */
    boolean rejected(InflightDelivery delivery, JobResult result, UnfinishedDeliveries unfinished) {
        Member member = delivery.member;
        if (member == null || discards(member.group().settings(), result)) {
            return false;
        }
        if (result.isGivenBack() && result.delay() <= 0) {
            unfinished.giveBack(member, delivery);
            return true;
        }
        boolean charged = !result.isGivenBack();
        if (charged) {
            counts.setSuspect(subscription(delivery), delivery.message, false);
        }
        Failure failure =
                new Failure(
                        charged ? charge(delivery) : 0,
                        FailureReason.REJECTED,
                        session.clientId(),
                        charged,
                        result.detail(),
                        switch (result.kind()) {
                            case REJECTED -> Failure.Request.NONE;
                            case DEAD -> new Failure.Request.Dead();
                            default -> new Failure.Request.Retry(result.delay());
                        });
        if (failure.attempts() >= REPEATED) {
            log(member, delivery, failure);
        }
        unfinished.withdrawOnly(member, delivery, failure);
        return true;
    }

    private static boolean discards(GroupSettings settings, JobResult result) {
        return switch (result.kind()) {
            case REJECTED -> settings.get(GroupOption.ON_REJECT) == OnReject.DISCARD;
            case DEAD -> settings.options().discardsExplicitly();
            default -> false;
        };
    }

    /** Returns the message's failed attempts, this one included. */
    private int charge(InflightDelivery failed) {
        return counts.countFailure(subscription(failed), failed.message);
    }

    private void log(Member member, InflightDelivery failed, Failure failure) {
        port.meter()
                .event(
                        FAILING,
                        member.group(),
                        "attempt %s (%s) by %s, publisher %s, topic %s"
                                .formatted(
                                        failure.attempts(),
                                        failure.reason().label(),
                                        session.clientId(),
                                        failed.message.publisher().clientId(),
                                        failed.message.topic()));
    }

    /**
     * Whether a delivery was withdrawn under that window epoch, so that later ones must follow it
     * back.
     */
    boolean wasWithdrawn(long epoch) {
        return epoch == withdrawnEpoch;
    }

    private @Nullable InflightDelivery likeliestCause() {
        if (givenBack || counts.isStopped() || !hasSharedInFlight()) {
            return null;
        }
        LikeliestCause<InflightDelivery> cause = new LikeliestCause<>();
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            // A member that has unsubscribed leaves on purpose, whatever it still holds.
            boolean suspect = o.isOnWire() && (o.member == null || !o.member.hasLeft());
            cause.consider(o, suspect ? counts.countUnacknowledged(subscription(o), o.message) : 0);
        }
        InflightDelivery likeliest = cause.result();
        InflightDelivery known = session.outbox.sender.runningSuspect();
        return likeliest == null || likeliest.member == null || known == null ? likeliest : known;
    }

    private boolean hasSharedInFlight() {
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            if (o.member != null) {
                return true;
            }
        }
        return false;
    }

    private String subscription(InflightDelivery delivery) {
        return delivery.member == null ? session.clientId() : delivery.member.group().toString();
    }
}
