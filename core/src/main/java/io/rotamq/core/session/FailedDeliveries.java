package io.rotamq.core.session;

import io.rotamq.core.port.Connection;
import io.rotamq.core.retry.FailureCounts;
import io.rotamq.core.retry.SuspectQueue;
import io.rotamq.core.retry.Suspicion;
import io.rotamq.core.share.Member;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The last step of plain groups' deliveries on one connection, where some may have failed before:
 * sends suspects one at a time, and tells a worker that has asked which attempt it gets. A held
 * delivery is in flight but not on the wire. Owned by the session's shard.
 */
final class FailedDeliveries implements SuspectQueue.Jobs<FailedDeliveries.Pending> {
    private static final String ATTEMPT = "rotamq-attempt";

    private final Session session;
    private final Connection connection;
    private final InflightTable inflight;
    private final FailureCounts counts;
    private final SuspectQueue<Pending> queue = new SuspectQueue<>(this);
    private boolean numbersAttempts;

    /**
     * @param dup whether an earlier connection has had it
     */
    record Pending(InflightDelivery delivery, boolean dup, int failures) {}

    FailedDeliveries(Session session, Connection connection) {
        this.session = session;
        this.connection = connection;
        this.inflight = session.state().inflight;
        this.counts = session.failureCounts();
    }

    void numberAttempts() {
        numbersAttempts = true;
    }

    void send(InflightDelivery delivery, Member member) {
        String group = member.group().toString();
        int failures = counts.failures(group, delivery.message);
        int limit = member.group().settings().retry().maximumAttempts();
        Suspicion suspicion =
                Suspicion.of(
                        limit > 0 && counts.isSuspect(group, delivery.message), failures, limit);
        if (suspicion == Suspicion.NONE && queue.isIdle()) {
            transmit(delivery, delivery.sent, failures);
        } else {
            Pending pending = new Pending(delivery, delivery.sent, failures);
            delivery.sent = false;
            // Resends keep their order [MQTT-4.6.0-1], and so do a publisher's messages.
            queue.offer(pending, suspicion, false);
        }
    }

    void deliveryEnded() {
        queue.advance();
    }

    @Nullable InflightDelivery runningSuspect() {
        Pending suspect = queue.runningSuspect();
        return suspect == null ? null : suspect.delivery();
    }

    /** The held deliveries are now like any other that this connection did not get. */
    void connectionEnded() {
        for (Pending each : queue.removeAll()) {
            each.delivery().sent = each.dup();
        }
    }

    @Override
    public void start(Pending pending) {
        InflightDelivery delivery = pending.delivery();
        if (inflight.get(delivery.packetId) != delivery) {
            return;
        }
        Member member = Objects.requireNonNull(delivery.member);
        if (delivery.qos == 1 && member.hasLeft() && !member.group().hasEnded()) {
            session.outbox.unfinished().giveBack(member, delivery);
            session.outbox.returnCredit();
        } else {
            transmit(delivery, pending.dup(), pending.failures());
        }
    }

    private void transmit(InflightDelivery delivery, boolean dup, int failures) {
        Publish publish = delivery.message.publish();
        if (numbersAttempts && failures > 0) {
            Publish numbered =
                    publish.withProperties(
                            UserProperties.append(
                                    publish.properties(), ATTEMPT, Integer.toString(failures + 1)));
            if (connection.fits(
                    numbered,
                    delivery.qos,
                    publish.messageExpiry(),
                    delivery.grant.identifiers())) {
                publish = numbered;
            }
        }
        session.outbox.sender.transmit(connection, delivery, publish, dup);
    }

    @Override
    public boolean isRunning(Pending pending) {
        InflightDelivery delivery = pending.delivery();
        return inflight.get(delivery.packetId) == delivery;
    }

    @Override
    public boolean isAnyRunning() {
        return inflight.sharedOnWire() > 0;
    }
}
