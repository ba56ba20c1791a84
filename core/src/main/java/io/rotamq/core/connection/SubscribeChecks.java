package io.rotamq.core.connection;

import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.ControlCharacterPolicy;
import io.rotamq.core.publish.PublishResult;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.Session;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.SubscribeRequest;
import io.rotamq.mqtt.topic.SubscriptionFilter;

/** Decides whether a SUBSCRIBE is allowed, and each of its filters. Used on one shard. */
record SubscribeChecks(EventLoop loop, Routes routes) {
    sealed interface Grantable {}

    record Granted(SubscriptionFilter filter) implements Grantable {}

    record Refused(ReasonCode code, String reason) implements Grantable {}

    /** Disconnects an MQTT 5 client that asks for an unsupported feature. */
    boolean isViolation(Subscribe subscribe, ClientConnection client) {
        CoreSettings.Protocol protocol = loop.settings().protocol();
        if (subscribe.subscriptionId() > 0 && !protocol.identifiersAvailable()) {
            client.violation(
                    ReasonCode.SUBSCRIPTION_IDENTIFIERS_NOT_SUPPORTED,
                    "subscription identifiers are not available");
            return true;
        }
        for (SubscribeRequest request : subscribe.requests()) {
            SubscriptionFilter filter = SubscriptionFilter.parse(request.filter());
            if (filter != null && isViolation(filter, request, client)) {
                return true;
            }
        }
        return false;
    }

    private boolean isViolation(
            SubscriptionFilter filter, SubscribeRequest request, ClientConnection client) {
        if (filter.isShared() && request.noLocal()) {
            client.violation(
                    ReasonCode.PROTOCOL_ERROR,
                    "No Local cannot be combined with a shared subscription: " + request.filter());
            return true;
        }
        // After a change at runtime the CONNACK may have said otherwise, so SUBACK refuses instead.
        if (filter.isShared()
                && !loop.settings().sharing().enabled()
                && !routes.permission().available()) {
            client.violation(
                    ReasonCode.SHARED_SUBSCRIPTIONS_NOT_SUPPORTED,
                    "shared subscriptions are not available: " + request.filter());
            return true;
        }
        if (filter.filter().hasWildcard() && !loop.settings().protocol().wildcardsAvailable()) {
            client.violation(
                    ReasonCode.WILDCARD_SUBSCRIPTIONS_NOT_SUPPORTED,
                    "wildcard subscriptions are not available: " + request.filter());
            return true;
        }
        return false;
    }

    Grantable examine(Subscribe subscribe, SubscribeRequest request, ConnectionState peer) {
        SubscriptionFilter filter = SubscriptionFilter.parse(request.filter());
        if (filter == null) {
            return new Refused(
                    ReasonCode.TOPIC_FILTER_INVALID,
                    "not a valid topic filter: " + shortened(request.filter()));
        }
        if (ControlCharacterPolicy.refuses(loop.settings(), request.filter())) {
            return new Refused(ReasonCode.TOPIC_FILTER_INVALID, ControlCharacterPolicy.REASON);
        }
        if (routes.permission().refuses(filter)) {
            return new Refused(
                    ReasonCode.SHARED_SUBSCRIPTIONS_NOT_SUPPORTED,
                    "shared subscriptions are not available");
        }
        if (filter.filter().hasWildcard() && !loop.settings().protocol().wildcardsAvailable()) {
            return new Refused(
                    ReasonCode.WILDCARD_SUBSCRIPTIONS_NOT_SUPPORTED,
                    "wildcard subscriptions are not available");
        }
        int maximum = loop.settings().limits().maximumSubscriptions();
        Session session = peer.session();
        if (session.subscription(filter) == null && session.subscriptions().size() >= maximum) {
            return new Refused(
                    ReasonCode.QUOTA_EXCEEDED,
                    "the session has its maximum of " + maximum + " subscriptions");
        }
        // A subscriber that subscribes again at every connect must be able to empty the disk.
        if (session.subscription(filter) == null
                && session.isDurable()
                && !loop.storage().canStore()) {
            return new Refused(
                    ReasonCode.QUOTA_EXCEEDED, PublishResult.Refused.by(loop.storage()).reason());
        }
        ClientAccess.Refusal refusal =
                peer.access.refusal(peer.access.request(subscribe, filter, request.qos()), session);
        if (refusal != null) {
            return new Refused(refusal.code(), refusal.reason());
        }
        return new Granted(filter);
    }

    private static String shortened(String text) {
        return text.length() <= 100 ? text : text.substring(0, 100) + "…";
    }
}
