package io.rotamq.core.connection;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.session.Session;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Unsuback;
import io.rotamq.mqtt.Unsubscribe;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies and answers an UNSUBSCRIBE, on the client's shard. */
record UnsubscribeHandler(EventLoop loop, @Nullable Cluster cluster) {
    /** Several filters act like consecutive UNSUBSCRIBEs with one UNSUBACK [MQTT-3.10.4-6]. */
    void unsubscribe(Unsubscribe unsubscribe, Session session, ClientConnection client) {
        // Deliveries already assigned to this client are sent, not redispatched.
        loop.catchUp();
        if (client.isClosed()) {
            return;
        }
        List<ReasonCode> codes = new ArrayList<>(unsubscribe.filters().size());
        List<SubscriptionFilter> groups = new ArrayList<>(0);
        for (String text : unsubscribe.filters()) {
            SubscriptionFilter filter = SubscriptionFilter.parse(text);
            if (filter == null) {
                codes.add(ReasonCode.TOPIC_FILTER_INVALID);
            } else if (session.subscriptionEditor().unsubscribe(filter)) {
                codes.add(ReasonCode.SUCCESS);
                if (filter.isShared()) {
                    groups.add(filter);
                }
            } else {
                codes.add(ReasonCode.NO_SUBSCRIPTION_EXISTED);
            }
        }
        Unsuback unsuback = new Unsuback(unsubscribe.packetId(), codes, Details.NONE);
        if (cluster == null || groups.isEmpty()) {
            client.confirm(unsuback, session);
        } else {
            // Another worker may take the free place in the group at any node.
            Runnable reply = () -> client.confirm(unsuback, session);
            new DeferredAck(loop, cluster, session.clientId(), groups, reply).unsubscribed();
        }
    }
}
