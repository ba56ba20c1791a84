package io.rotamq.core.connection;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.connection.GroupAdmission.Refused;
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
 * messages. Also reports those that lost a race. Owned by the client's shard.
 */
final class SubscriptionRollback {
    private final @Nullable Cluster cluster;
    private final Session session;
    private final AdmissionRace race;
    private final Subscribe subscribe;

    /** By position in the SUBSCRIBE. */
    private final Map<Integer, SubscriptionFilter> created = new LinkedHashMap<>();

    /** Must be created before the SUBSCRIBE is applied. */
    SubscriptionRollback(
            @Nullable Cluster cluster, Subscribe subscribe, Session session, AdmissionRace race) {
        this.race = race;
        this.subscribe = subscribe;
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
        Map<Integer, Refused> refusals = new LinkedHashMap<>(race.refusals());
        for (Map.Entry<Integer, SubscriptionFilter> each : created.entrySet()) {
            String reason = cluster.refusal(session.clientId(), each.getValue());
            if (reason != null && !codes.get(each.getKey()).isError()) {
                session.subscriptionEditor().unsubscribe(each.getValue());
                refusals.put(each.getKey(), new Refused(ReasonCode.QUOTA_EXCEEDED, reason));
            }
        }
        for (Map.Entry<Integer, Refused> each : refusals.entrySet()) {
            Refused refusal = each.getValue();
            String filter = subscribe.requests().get(each.getKey()).filter();
            codes.set(each.getKey(), refusal.code());
            details = Details.reason(refusal.reason());
            session.subscriptionEditor().denied(filter, refusal.code());
            meter.refuse(
                    Operation.SUBSCRIBE,
                    refusal.code(),
                    session.identity(),
                    refusal.reason() + ": " + filter);
        }
        return new Suback(granted.packetId(), codes, details);
    }
}
