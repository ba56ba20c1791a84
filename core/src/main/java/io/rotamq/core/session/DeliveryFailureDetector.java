package io.rotamq.core.session;

import io.rotamq.core.job.retry.ErrorText;
import io.rotamq.core.job.retry.Failure;
import io.rotamq.core.job.retry.FailureCounts;
import io.rotamq.core.job.retry.FailureReason;
import io.rotamq.core.job.retry.LikeliestCause;
import io.rotamq.core.job.retry.SuspectQueue;
import io.rotamq.core.job.retry.Suspicion;
import io.rotamq.core.plaingroup.DispatchFence;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.session.InflightDelivery.Stage;
import io.rotamq.core.worker.ExplicitDeliveries;
import io.rotamq.core.worker.JobResult;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UserProperties;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Detects a worker's failed delivery attempts: a rejection, an acknowledgement that is overdue, and
 * the message that most likely ended a connection. Owned by the session's shard.
 *
 * <p>Only one delivery fails per connection, so that prefetched messages do not share the fate of a
 * poison message ({@link LikeliestCause}). All of them become suspects, and a lost connection gives
 * up only a message that ran alone ({@link Suspicion}).
 */
final class DeliveryFailureDetector implements SuspectQueue.Jobs<DeliveryFailureDetector.Pending> {
    private static final String ATTEMPT = "rotamq-attempt";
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

    /** Whether the current connection has asked to be told each delivery's attempt. */
    private boolean numbersAttempts;

    /** Null until the current connection gets a suspect. */
    private @Nullable SuspectQueue<Pending> suspects;

    /**
     * A delivery that is in flight, but may be held back from the wire.
     *
     * @param dup whether an earlier connection has had it
     */
    record Pending(Connection to, InflightDelivery delivery, boolean dup, int failures) {}

    DeliveryFailureDetector(
            Session session, SessionPort port, InflightTable inflight, FailureCounts counts) {
        this.session = session;
        this.port = port;
        this.inflight = inflight;
        this.counts = counts;
    }

    void numberAttempts() {
        numbersAttempts = true;
    }

    /** Sends a group's delivery, now or when the connection's suspects allow it. */
    void send(Connection to, InflightDelivery delivery, Worker worker) {
        int limit = worker.group().settings().retry().maximumAttempts();
        String group = worker.group().toString();
        int failures = limit > 0 || numbersAttempts ? counts.failures(group, delivery.message) : 0;
        boolean suspected = limit > 0 && counts.isSuspect(group, delivery.message);
        if (!suspected && !hasSuspects()) {
            transmit(to, delivery, delivery.sent, failures);
            return;
        }
        Pending pending = new Pending(to, delivery, delivery.sent, failures);
        delivery.sent = false;
        if (suspects == null) {
            suspects = new SuspectQueue<>(this);
        }
        // Resends keep their order [MQTT-4.6.0-1], and so do a publisher's messages.
        suspects.offer(pending, Suspicion.of(suspected, failures, limit), false);
    }

    boolean hasSuspects() {
        return suspects != null && !suspects.isIdle();
    }

    void deliveryEnded() {
        if (suspects != null) {
            suspects.advance();
        }
    }

    @Override
    public void start(Pending pending) {
        InflightDelivery delivery = pending.delivery();
        // The client may have answered an earlier sending meanwhile [MQTT-4.3.3-6].
        if (!isRunning(pending) || delivery.stage != Stage.PUBLISHED) {
            return;
        }
        Worker worker = Objects.requireNonNull(delivery.worker);
        // The group drops what has expired before its first sending [MQTT-3.3.2-5].
        boolean expired = !pending.dup() && delivery.message.isExpired(port.now());
        if (expired || (delivery.qos == 1 && worker.hasLeft() && !worker.group().hasEnded())) {
            session.outbox.unfinished().giveBack(worker, delivery);
            session.outbox.returnCredit();
        } else {
            transmit(pending.to(), delivery, pending.dup(), pending.failures());
        }
    }

    @Override
    public boolean isRunning(Pending pending) {
        return inflight.get(pending.delivery().packetId) == pending.delivery();
    }

    @Override
    public boolean isAnyRunning() {
        return inflight.sharedOnWire() > 0;
    }

    private void transmit(Connection to, InflightDelivery delivery, boolean dup, int failures) {
        Publish publish = delivery.message.publish();
        if (numbersAttempts && failures > 0) {
            Publish numbered =
                    publish.withProperties(
                            UserProperties.append(
                                    publish.properties(), ATTEMPT, Integer.toString(failures + 1)));
            if (to.fits(
                    numbered,
                    delivery.qos,
                    publish.messageExpiry(),
                    delivery.grant.identifiers())) {
                publish = numbered;
            }
        }
        session.outbox.sender.transmit(to, delivery, publish, dup);
    }

    /**
     * Disconnects a worker whose acknowledgement is overdue. Polled, so that a delivery needs no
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
        return explicit != null && explicit.isExtended(delivery.packetId);
    }

    private static long ackTimeout(InflightDelivery delivery) {
        Worker worker = delivery.worker;
        return worker == null || !delivery.isOnWire()
                ? 0
                : worker.group().settings().retry().ackTimeout();
    }

    /** The connection is about to end through no fault of its deliveries. */
    void spareAll() {
        givenBack = true;
    }

    /**
     * Counts the failed attempt, and withdraws its message from the session if it keeps failing.
     */
    void connectionEnded(UnfinishedDeliveries unfinished) {
        blame(unfinished);
        if (suspects != null) {
            suspects.removeAll().forEach(held -> held.delivery().sent = held.dup());
        }
        suspects = null;
        numbersAttempts = false;
    }

    private void blame(UnfinishedDeliveries unfinished) {
        FailureReason reason = timedOut ? FailureReason.ACK_TIMEOUT : FailureReason.DISCONNECTED;
        InflightDelivery failed = timedOut ? timed : likeliestCause();
        timed = null;
        timedOut = false;
        givenBack = false;
        Worker worker = failed == null ? null : failed.worker;
        if (failed == null || worker == null || worker.group().hasEnded()) {
            return;
        }
        RetryPolicy policy = worker.group().settings().retry();
        if (reason == FailureReason.DISCONNECTED) {
            suspectAll();
            int failures = counts.failures(subscription(failed), failed.message);
            if (policy.isExhausted(failures + 1) && inflight.sharedOnWire() > 1) {
                return;
            }
        }
        boolean mayBeOvertaken = worker.group().ordersByKey() || !worker.group().hasAffinity();
        if (reason == FailureReason.ACK_TIMEOUT && mayBeOvertaken) {
            deferNeighbours(worker, failed, unfinished);
        }
        Failure failure =
                new Failure(
                        charge(failed),
                        reason,
                        session.clientId(),
                        true,
                        reason == FailureReason.ACK_TIMEOUT
                                ? ErrorText.timeout(policy.ackTimeout())
                                : ErrorText.CONNECTION_LOST);
        // A QoS 2 exchange can only be completed by this session [MQTT-4.8.2-4].
        boolean withdrawn =
                failed.qos == 1
                        && (policy.isExhausted(failure.attempts())
                                || policy.delayAfter(failure.attempts()) > 0);
        if (withdrawn || failure.attempts() >= REPEATED) {
            log(worker, failed, failure);
        }
        if (withdrawn) {
            withdrawnEpoch = session.window().epoch();
            unfinished.withdraw(worker, failed, failure);
        }
    }

    private void suspectAll() {
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            Worker worker = o.worker;
            if (worker != null
                    && o.isOnWire()
                    && !worker.hasLeft()
                    && worker.group().settings().retry().maximumAttempts() > 0) {
                counts.setSuspect(subscription(o), o.message, true);
            }
        }
    }

    /**
     * Deliveries that time out together again and again may all be bad. They are put behind the
     * group's other messages without being charged, since they would fill every new window.
     */
    private void deferNeighbours(
            Worker worker, InflightDelivery failed, UnfinishedDeliveries unfinished) {
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            boolean neighbour = o.worker == worker && o != failed && o.qos == 1 && o.isOnWire();
            int earlier =
                    neighbour ? counts.countUnacknowledged(subscription(o), o.message) - 1 : 0;
            if (earlier > 0) {
                unfinished.withdrawOnly(
                        worker,
                        o,
                        new Failure(earlier, FailureReason.ACK_TIMEOUT, session.clientId(), false));
            }
        }
    }

    /** Returns a rejected delivery to its group; false if the group discards it. */
    boolean rejected(InflightDelivery delivery, JobResult result, UnfinishedDeliveries unfinished) {
        Worker worker = delivery.worker;
        if (worker == null || discards(worker.group().settings(), result)) {
            return false;
        }
        if (result.isGivenBack() && result.delay() <= 0) {
            unfinished.giveBack(worker, delivery);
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
            log(worker, delivery, failure);
        }
        unfinished.withdrawOnly(worker, delivery, failure);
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

    private void log(Worker worker, InflightDelivery failed, Failure failure) {
        port.meter()
                .event(
                        FAILING,
                        worker.group(),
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
            // A worker that has unsubscribed leaves on purpose, whatever it still holds.
            boolean suspect = o.isOnWire() && (o.worker == null || !o.worker.hasLeft());
            cause.consider(o, suspect ? counts.countUnacknowledged(subscription(o), o.message) : 0);
        }
        InflightDelivery likeliest = cause.result();
        Pending known = suspects == null ? null : suspects.runningSuspect();
        return likeliest == null || likeliest.worker == null || known == null
                ? likeliest
                : known.delivery();
    }

    private boolean hasSharedInFlight() {
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            if (o.worker != null) {
                return true;
            }
        }
        return false;
    }

    private String subscription(InflightDelivery delivery) {
        return delivery.worker == null ? session.clientId() : delivery.worker.group().toString();
    }
}
