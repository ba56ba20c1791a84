package io.rotamq.core;

import io.rotamq.core.session.Session;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A session as the simulation knows it from the packets it saw. */
final class ModelSession {
    final int number;
    final String clientId;
    Session core;
    final Map<SubscriptionFilter, ModelSubscription> subscriptions = new LinkedHashMap<>();

    /** Every subscription that there ever was, by identifier. */
    final Map<Integer, ModelSubscription> byIdentifier = new HashMap<>();

    final Map<Integer, Exchange> exchanges = new HashMap<>();

    /** QoS 2 publishes of the client that the broker owns, by packet identifier. */
    final Map<Integer, Published> inbound = new HashMap<>();

    /** Those that the client released, before that is acknowledged. */
    final Map<Integer, Published> releasing = new HashMap<>();

    /** What became of subscriptions, as far as a crash may undo it. */
    private final Map<SubscriptionFilter, Versions<ModelSubscription>> versions =
            new LinkedHashMap<>();

    /** A CONNACK for it was sent. */
    boolean told;

    /** A crash took it. */
    boolean gone;

    /** Connections lost otherwise than by a takeover. */
    int losses;

    final Set<Integer> usedPacketIds = new HashSet<>();

    /** When it subscribed or unsubscribed last. */
    int changedStep;

    ModelSession(int number, String clientId, Session core) {
        this.number = number;
        this.clientId = clientId;
        this.core = core;
    }

    /**
     * @param keyFilters patterns of the routing keys that it takes; empty for all
     * @param replayed retained topics that it was sent, and which message
     */
    record ModelSubscription(
            int identifier,
            SubscriptionFilter filter,
            int qos,
            boolean noLocal,
            boolean retainAsPublished,
            List<String> keyFilters,
            Map<String, Integer> replayed) {
        /** Whether its key filters, if it has any, let the key through. */
        boolean takes(String key) {
            return keyFilters.isEmpty() || keyFilters.stream().anyMatch(f -> matches(f, key));
        }

        private static boolean matches(String glob, String key) {
            if (glob.isEmpty()) {
                return key.isEmpty();
            }
            if (glob.startsWith("*")) {
                return matches(glob.substring(1), key)
                        || (!key.isEmpty() && matches(glob, key.substring(1)));
            }
            return !key.isEmpty()
                    && (glob.charAt(0) == '?' || glob.charAt(0) == key.charAt(0))
                    && matches(glob.substring(1), key.substring(1));
        }
    }

    boolean hasEnded() {
        return gone || core.hasEnded();
    }

    /** Whether that one took its place. */
    boolean isSucceededBy(ModelSession other) {
        return clientId.equals(other.clientId) && number < other.number;
    }

    /** One state of one subscription. */
    record Numbered(Versions<ModelSubscription> of, int number) {}

    Numbered changes(SubscriptionFilter filter, @Nullable ModelSubscription to) {
        Versions<ModelSubscription> of = versions(filter);
        return new Numbered(of, of.becomes(to));
    }

    Versions<ModelSubscription> versions(SubscriptionFilter filter) {
        return versions.computeIfAbsent(filter, f -> new Versions<>());
    }

    Map<SubscriptionFilter, Versions<ModelSubscription>> versions() {
        return versions;
    }

    /** Whether the subscription outlives a crash, as it is now. */
    boolean isFirm(ModelSubscription subscription) {
        return told && core.isDurable() && versions(subscription.filter()).isOnly(subscription);
    }

    /** The client is done with a QoS 2 publish. */
    void releases(int packetId) {
        Published message = inbound.remove(packetId);
        if (message != null) {
            releasing.put(packetId, message);
        }
    }

    @Nullable ModelSubscription subscription(int identifier) {
        return byIdentifier.get(identifier);
    }

    @Override
    public String toString() {
        return "session " + number + " of " + clientId;
    }
}
