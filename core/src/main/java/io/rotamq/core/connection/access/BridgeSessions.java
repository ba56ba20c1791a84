package io.rotamq.core.connection.access;

import io.rotamq.mqtt.topic.SubscriptionFilter;

/** The names that are reserved for the sessions of this broker's own bridges. */
public final class BridgeSessions {

    /** Followed by the bridge's name, it is the session's client identifier. */
    public static final String ID_PREFIX = "$bridge/";

    /** Begins the subscriptions in which a bridge keeps its state; no message matches them. */
    public static final String STATE_PREFIX = "$SYS/bridges/";

    private BridgeSessions() {}

    public static boolean isBridge(String clientId) {
        return clientId.startsWith(ID_PREFIX);
    }

    public static boolean isState(String clientId, SubscriptionFilter filter) {
        return isBridge(clientId) && filter.toString().startsWith(STATE_PREFIX);
    }
}
