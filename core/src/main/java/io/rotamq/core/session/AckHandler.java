package io.rotamq.core.session;

import io.rotamq.core.admin.latency.Latency;
import io.rotamq.core.admin.latency.LatencyRecorder;
import io.rotamq.core.durablegroup.source.DeliveryListener;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.worker.ExplicitDeliveries;
import io.rotamq.core.worker.JobResult;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Pubrel;
import io.rotamq.mqtt.ReasonCode;

/**
 * Handles a client's PUBACK, PUBREC and PUBCOMP: completes the delivery, and frees its credit and
 * key lock. It has no state, so it costs a session no memory. Runs on the session's shard.
 */
public final class AckHandler {
    private AckHandler() {}

    public static void puback(
            Session session, int packetId, ReasonCode reasonCode, Details details) {
        ExplicitDeliveries explicit = session.outbox.sender.explicit;
        if (explicit != null && explicit.acknowledged(packetId, reasonCode)) {
            return;
        }
        InflightDelivery finished = SessionCommands.puback(session.state(), packetId);
        if (finished == null) {
            unmatched(session, "PUBACK", packetId);
        } else {
            finish(session, finished, reasonCode, details);
        }
    }

    public static void pubrec(
            Session session, int packetId, ReasonCode reasonCode, Details details) {
        DeliverySender sender = session.outbox.sender;
        Connection to = sender.connection();
        if (to == null) {
            return;
        }
        switch (SessionCommands.pubrec(session.state(), packetId, reasonCode)) {
            case SessionChange.PubrecReceived received -> {
                session.state().execute(received);
                sender.sendPubrel(to, received.delivery());
            }
            case SessionChange.Finished refused ->
                    finish(session, refused.delivery(), reasonCode, details);
            case null, default -> {
                boolean late = unmatched(session, "PUBREC", packetId);
                // A negative PUBREC ends the exchange [MQTT-4.3.3-4].
                if (late && !reasonCode.isError()) {
                    to.send(
                            new Pubrel(
                                    packetId,
                                    ReasonCode.PACKET_IDENTIFIER_NOT_FOUND,
                                    Details.NONE));
                }
            }
        }
    }

    public static void pubcomp(Session session, int packetId) {
        InflightDelivery finished = SessionCommands.pubcomp(session.state(), packetId);
        if (finished == null) {
            unmatched(session, "PUBCOMP", packetId);
        } else {
            finish(session, finished, ReasonCode.SUCCESS, Details.NONE);
        }
    }

    /** The connection is about to end through no fault of its jobs, so none is charged. */
    public static void returnWithoutCost(Session session) {
        Outbox outbox = session.outbox;
        if (session.isOnline()) {
            outbox.failures().spareAll();
        }
        if (outbox.jobs != null) {
            outbox.jobs.spareAll();
        }
    }

    /** Sets whether the current connection gets no further jobs; other messages still reach it. */
    public static void withholdJobs(Session session, boolean on) {
        if (session.isOnline()) {
            session.outbox.withholdCredit(on);
        }
    }

    /**
     * Sets whether the connection that is about to be attached settles the jobs of all its groups
     * explicitly, plain ones too.
     */
    public static void settleExplicitly(Session session, boolean all, long wallMillis) {
        long token = wallMillis << Short.SIZE ^ session.window().epoch();
        session.outbox.sender.explicit =
                all
                        ? new ExplicitDeliveries(
                                token,
                                session.port::now,
                                ack ->
                                        puback(
                                                session,
                                                ack.packetId(),
                                                ack.reasonCode(),
                                                ack.details()))
                        : null;
    }

    /** The client wants to know the attempt of each delivery from a plain group. */
    public static void numberAttempts(Session session) {
        if (session.isOnline()) {
            session.outbox.failures().numberAttempts();
        }
    }

    /**
     * An acknowledgement that completes nothing is late, or has the wrong type for its delivery,
     * which would then never complete; that is a protocol error.
     *
     * @return true if it is only late
     */
    private static boolean unmatched(Session session, String packet, int packetId) {
        SessionPort port = session.port;
        InflightDelivery delivery = session.state().inflight.get(packetId);
        if (delivery == null) {
            port.meter().count(Counter.LATE_ACKS);
            return true;
        }
        port.meter().count(Counter.PROTOCOL_ERRORS);
        port.disconnect(
                session,
                ReasonCode.PROTOCOL_ERROR,
                "unexpected " + packet + " for the QoS " + delivery.qos + " delivery " + packetId);
        return false;
    }

    private static void finish(
            Session session, InflightDelivery delivery, ReasonCode reasonCode, Details details) {
        Outbox outbox = session.outbox;

        measure(session, delivery, reasonCode);
        boolean returned =
                reasonCode.isError()
                        && outbox.failures()
                                .rejected(
                                        delivery,
                                        JobResult.ofRejection(details),
                                        outbox.unfinished());
        if (!returned && delivery.ref == null) {
            session.state().apply(SessionChange.Unstored.FINISHED, delivery);
        } else if (!returned) {
            session.state()
                    .execute(new SessionChange.Finished(delivery, SessionChange.Disposition.DONE));
        }
        if (delivery.listener == null) {
            count(session, delivery, reasonCode, returned);
        } else if (reasonCode.isError()) {
            delivery.listener.rejected(details);
        } else {
            delivery.listener.settled(DeliveryListener.Outcome.ACKNOWLEDGED);
        }
        outbox.deliveryEnded();
        if (outbox.sender.isWronglyBlocked()) {
            session.writable();
        }
        if (delivery.credited) {
            outbox.returnCredit();
        }
        if (delivery.worker != null && delivery.worker.limit().isSet()) {
            session.groups.creditAvailable();
        }
        if (!returned) {
            outbox.sender.end(delivery.keyLock);
        }
    }

    /** Measures and traces the acknowledgement that ends a delivery. */
    private static void measure(Session session, InflightDelivery delivery, ReasonCode code) {
        if (delivery.sentAt != 0) { // 0 if it was sent before a restart or a migration
            LatencyRecorder latencies = session.port.meter().latencies();
            int elapsed = (int) latencies.now() - delivery.sentAt;
            latencies.record(Latency.ACK, elapsed);
            Worker worker = delivery.worker;
            if (worker != null) {
                boolean oldest = delivery.previous == null || delivery.previous.worker != worker;
                worker.jobTimes().completed(latencies.now(), elapsed, oldest);
            }
        }
        if (session.state().isTraced(delivery.message)) {
            String qos2 = code.isError() ? "PUBREC" : "PUBCOMP";
            session.state()
                    .trace(delivery)
                    .acknowledged(delivery.qos == 1 ? "PUBACK" : qos2, delivery.packetId, code);
        }
    }

    private static void count(
            Session session, InflightDelivery delivery, ReasonCode reasonCode, boolean returned) {
        Worker worker = delivery.worker;
        if (reasonCode.isError()) {
            if (!returned) {
                session.outbox.sender.drop(DropReason.NEGATIVE_ACK, worker, delivery.message);
            }
            if (worker != null) {
                worker.counters().countRefused();
            }
        } else if (worker != null) {
            worker.counters().countAcknowledged();
        }
    }
}
