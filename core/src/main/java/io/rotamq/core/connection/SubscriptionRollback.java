package io.rotamq.core.connection;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.Operation;
import io.rotamq.core.session.Session;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Suback;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Undoes the new subscriptions of one SUBSCRIBE that the registry refuses to record: they would
 * miss everything published at other nodes. One that existed before stays, with its queued
 * messages. Owned by the client's shard.
 */
final class SubscriptionRollback {
    private final @Nullable Cluster cluster;
    private final Session session;

    /** By position in the SUBSCRIBE. */
    private final Map<Integer, SubscriptionFilter> created = new LinkedHashMap<>();

    /** Must be created before the SUBSCRIBE is applied. */
    SubscriptionRollback(@Nullable Cluster cluster, Subscribe subscribe, Session session) {
        this.cluster = cluster;
        this.session = session;
        for (int i = 0; cluster != null && i < subscribe.requests().size(); i++) {
            SubscriptionFilter filter =
                    SubscriptionFilter.parse(subscribe.requests().get(i).filter());
            if (filter != null && session.subscription(filter) == null) {
                created.put(i, filter);
            }
        }
    }

    /** Removes the refused subscriptions and returns the SUBACK that says so. */
    Suback apply(Suback granted, ClientConnection client, Meter meter) {
        if (cluster == null || client.isClosed()) {
            return granted;
        }
        List<ReasonCode> codes = new ArrayList<>(granted.reasonCodes());
        Details details = granted.details();
        for (Map.Entry<Integer, SubscriptionFilter> each : created.entrySet()) {
            String reason = cluster.refusal(session.clientId(), each.getValue());
            if (reason != null && !codes.get(each.getKey()).isError()) {
                session.subscriptionEditor().unsubscribe(each.getValue());
                codes.set(each.getKey(), ReasonCode.QUOTA_EXCEEDED);
                details = Details.reason(reason);
                meter.refuse(
                        Operation.SUBSCRIBE,
                        ReasonCode.QUOTA_EXCEEDED,
                        session,
                        each.getValue() + ": " + reason);
            }
        }
        return new Suback(granted.packetId(), codes, details);
    }
}
