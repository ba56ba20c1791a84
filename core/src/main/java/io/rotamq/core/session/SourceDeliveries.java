package io.rotamq.core.session;

import io.rotamq.core.admin.trace.hook.SessionTrace;
import io.rotamq.core.durablegroup.source.DeliveryListener;
import io.rotamq.core.durablegroup.source.DeliveryListener.Outcome;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.ConnectionDetails;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Counter;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.worker.ConnectionJobs;
import io.rotamq.core.worker.ConnectionLease;
import io.rotamq.core.worker.ExplicitDeliveries;
import io.rotamq.core.worker.UnsettledJob;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages that a group's source, such as a stream, stores itself. They use the session's
 * window and packet identifiers, but the session never stores, queues or resends them. Used on the
 * session's shard.
 */
public final class SourceDeliveries {
    private final Session session;
    private final SessionPort port;
    private final SessionState state;
    private final Outbox outbox;
    private final DeliverySender sender;

    SourceDeliveries(Session session, SessionPort port, Outbox outbox, DeliverySender sender) {
        this.session = session;
        this.port = port;
        this.state = session.state();
        this.outbox = outbox;
        this.sender = sender;
    }

    /** Uses a credit that was claimed under {@code epoch}. A source has no worker at QoS 0. */
    public void deliver(Worker worker, long epoch, Message message, DeliveryListener listener) {
        Connection to = sender.connection();
        Grant grant = worker.grant();
        if (to == null || worker.hasLeft() || epoch != session.window().epoch()) {
            settle(epoch, listener, Outcome.UNSENT);
            return;
        }
        if (!session.fits(message, grant)) {
            settle(epoch, listener, Outcome.TOO_LARGE);
            return;
        }
        worker.counters().countDelivered();
        QueuedDelivery queued = new QueuedDelivery(message, grant, null, null, null);
        InflightDelivery delivery =
                new InflightDelivery(queued, null, state.inflight.nextId(), false);
        delivery.listener = listener;
        state.apply(SessionChange.Unstored.SENT, delivery);
        sender.transmit(to, delivery, false);
    }

    /** Closes the connection of that epoch, if it is still the current one. */
    public void disconnect(long epoch, String reason) {
        if (session.isOnline() && epoch == session.window().epoch()) {
            if (outbox.jobs != null) {
                outbox.jobs.evicting();
            }
            port.meter().count(Counter.ACK_TIMEOUTS);
            port.disconnect(session, ReasonCode.QUOTA_EXCEEDED, reason);
        }
    }

    /** The same for a reason that is neither the client's fault nor a job's. */
    public void dismiss(long epoch, ReasonCode code, String reason) {
        if (session.isOnline() && epoch == session.window().epoch()) {
            AckHandler.returnWithoutCost(session);
            port.disconnect(session, code, reason);
        }
    }

    /**
     * Whether the client has yet to acknowledge a message that the group itself gave to the worker.
     */
    public boolean hasGroupDeliveries(Worker worker) {
        for (InflightDelivery o = state.inflight.first(); o != null; o = o.next) {
            if (o.worker == worker) {
                return true;
            }
        }
        return false;
    }

    public boolean isReading() {
        Connection to = sender.connection();
        return to == null || to.isReading();
    }

    /** Ends a membership, and the connection so that the client notices. */
    public void expel(SubscriptionFilter group, String reason) {
        if (session.isOnline() && session.subscriptionEditor().expel(group)) {
            port.disconnect(session, ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, reason);
        }
    }

    /** The jobs of the connection of that epoch; null if it has ended. */
    public @Nullable ConnectionJobs jobs(long epoch, Clock clock) {
        if (sender.connection() == null || epoch != session.window().epoch()) {
            return null;
        }
        if (outbox.jobs == null) {
            outbox.jobs =
                    new ConnectionJobs(
                            Rendezvous.weight(
                                    Rendezvous.hash(session.clientId()),
                                    clock.wallMillis() << Short.SIZE ^ epoch),
                            hasLease(),
                            port.claimMemory());
        }
        return outbox.jobs;
    }

    /** Whether its group gives the worker's lease any time. */
    public boolean keepsJobsWithoutConnection() {
        ConnectionLease lease = outbox.jobs == null ? null : outbox.jobs.lease();
        return lease != null && lease.outlastsConnection();
    }

    /** Whether the connection has been granted a lease. Any thread. */
    public boolean hasLease() {
        ConnectionDetails connection = session.connectionDetails();
        return connection != null && connection.capacity().lease() != 0;
    }

    /** Sends the answer to a heartbeat, on the connection of that epoch. */
    public void answer(long epoch, Publish answer) {
        Connection to = sender.connection();
        int[] none = {};
        if (to != null && epoch == session.window().epoch() && to.fits(answer, 0, -1, none)) {
            to.publish(answer, 0, 0, false, false, -1, none);
        }
    }

    /** The client has sent DISCONNECT. */
    public void release() {
        if (outbox.jobs != null) {
            outbox.jobs.release();
        }
    }

    /** Applies what the client has published to a settle topic; null if it took effect. */
    public static ConnectionJobs.@Nullable Refusal settle(
            Session session, Publish publish, Clock clock) {
        ExplicitDeliveries plain = session.outbox.sender.explicit;
        if (plain != null && plain.isUnsettled(publish.topic())) {
            return plain.settle(publish);
        }
        ConnectionJobs jobs = session.outbox.jobs;
        if (jobs == null && session.sourceDeliveries().hasLease()) {
            jobs = session.sourceDeliveries().jobs(session.window().epoch(), clock);
        }
        return jobs == null ? ConnectionJobs.NO_SUCH_JOB : jobs.settle(publish, clock);
    }

    /**
     * The session's unfinished deliveries: a job that is settled explicitly outlasts its PUBACK.
     */
    public int unfinished() {
        return session.inflight() + (outbox.jobs == null ? 0 : outbox.jobs.beyondPubacks());
    }

    /** Up to so many of the connection's jobs from durable groups, the longest-running first. */
    public List<UnsettledJob> unsettled(int limit) {
        return outbox.jobs == null ? List.of() : outbox.jobs.unsettled(limit);
    }

    /** Null unless a trace wants this session's events about the message. */
    public @Nullable SessionTrace trace(Worker worker, Message message) {
        return state.isTraced(message) ? state.trace(message, worker.grant(), worker) : null;
    }

    static void connectionEnded(SessionState state, Outbox outbox) {
        ConnectionJobs jobs = outbox.jobs;
        if (jobs == null) {
            return;
        }
        outbox.jobs = null;
        for (InflightDelivery o = state.inflight.first(); o != null; o = o.next) {
            if (o.listener != null) {
                state.execute(new SessionChange.Finished(o, SessionChange.Disposition.DONE));
                state.traceReturn(o, "disconnected");
            }
        }
        jobs.connectionEnded();
    }

    private void settle(long epoch, DeliveryListener listener, Outcome outcome) {
        listener.settled(outcome);
        SharedDeliveries.unclaim(outbox, epoch);
    }
}
