package io.rotamq.core.session;

import io.rotamq.core.share.Group;
import io.rotamq.mqtt.Publish;
import java.util.function.Predicate;

/** What a simulation cannot see on the wire. */
public final class SessionInsight {
    private SessionInsight() {}

    /** Whether the session has begun a group's QoS 2 delivery of a matching message. */
    public static boolean hasQos2InFlight(
            Session session, Group group, Predicate<Publish> message) {
        for (InflightDelivery o = session.state().inflight.first(); o != null; o = o.next) {
            if (o.qos == 2
                    && o.member != null
                    && o.member.group().equals(group)
                    && message.test(o.message.publish())) {
                return true;
            }
        }
        return false;
    }
}
