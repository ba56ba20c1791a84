package io.rotamq.core.session;

import io.rotamq.core.cluster.migration.snapshot.HeldMessages;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.mqtt.Publish;
import java.util.function.Predicate;

/** What a simulation cannot see on the wire. */
public final class SessionInsight {
    private SessionInsight() {}

    /** Whether the session holds messages back for its previous node, or would hold a new one. */
    public static boolean awaitsForwarding(Session session) {
        HeldMessages held = session.outbox.held;
        return held != null && (held.size() > 0 || !held.isOverdue(session.port.now()));
    }

    /** Whether the session has begun a group's QoS 2 delivery of a matching message. */
    public static boolean hasQos2InFlight(
            Session session, Group group, Predicate<Publish> message) {
        for (InflightDelivery o = session.state().inflight.first(); o != null; o = o.next) {
            if (o.qos == 2
                    && o.worker != null
                    && o.worker.group().equals(group)
                    && message.test(o.message.publish())) {
                return true;
            }
        }
        return false;
    }
}
