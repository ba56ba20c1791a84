package io.rotamq.core.session.lifecycle;

import io.rotamq.core.connection.client.Disconnection;
import io.rotamq.core.connection.client.Traffic;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.Collection;
import java.util.List;

/**
 * Makes a worker subscribe again after the broker has ended or refused its subscription, which MQTT
 * cannot ask for. One that subscribes at every connect is disconnected; one that relies on Session
 * Present gets a new session. Runs on the session's shard.
 */
public final class LostSubscriptions {
    /** In CONNECT, says that the client reconnects by itself, and subscribes at every connect. */
    public static final UserProperty RESUBSCRIBES =
            new UserProperty("rotamq-resubscribe", "always");

    private static final long CHECK_MILLIS = 200;

    private LostSubscriptions() {}

    /** Other clients stay connected: they may only publish, and a disconnect sends their will. */
    static void revoked(EventLoop loop, SessionEntry entry, Collection<Subscription> revoked) {
        AttachedClient client = entry.client;
        List<SubscriptionFilter> filters =
                revoked.stream()
                        .filter(each -> entry.resubscribes || each.grant().explicitSettlement())
                        .map(Subscription::filter)
                        .toList();
        if (client != null && entry.session().isOnline() && !filters.isEmpty()) {
            disconnectWhenIdle(loop, entry, client, filters);
        }
    }

    /** A disconnect would stop the jobs that it may still finish. */
    private static void disconnectWhenIdle(
            EventLoop loop,
            SessionEntry entry,
            AttachedClient client,
            List<SubscriptionFilter> filters) {
        Runnable check =
                () -> {
                    Session session = entry.session();
                    List<SubscriptionFilter> missing =
                            filters.stream()
                                    .filter(each -> session.subscription(each) == null)
                                    .toList();
                    if (!client.equals(entry.client) || missing.isEmpty()) {
                        return;
                    }
                    if (session.sourceDeliveries().unfinished() > 0) {
                        disconnectWhenIdle(loop, entry, client, missing);
                    } else {
                        client.disconnect(
                                ReasonCode.NOT_AUTHORIZED,
                                "the access rules no longer allow the subscription to "
                                        + missing.getFirst());
                    }
                };
        loop.schedule(loop.now() + CHECK_MILLIS, check);
    }

    /**
     * Whether resuming the session would only keep its client from subscribing again. That of a
     * publisher stays, since Session Present 0 makes a client discard its unacknowledged publishes.
     */
    public static boolean needsNewSession(SessionEntry entry) {
        Session session = entry.session();
        if (!session.state().wasDeniedGroup() || entry.resubscribes) {
            return false;
        }
        Will will = entry.will();
        return session.subscriptions().isEmpty()
                && session.inflight() == 0
                && session.queued() == 0
                && !session.state().awaitsAnyPubrel()
                && (will == null || will.delay() == 0)
                && latestTraffic(entry).messagesReceived() == 0;
    }

    private static Traffic latestTraffic(SessionEntry entry) {
        if (entry.client != null) {
            return entry.client.traffic();
        }
        Disconnection last = entry.lastDisconnection;
        return last == null ? Traffic.NONE : last.traffic();
    }
}
