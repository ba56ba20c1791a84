package io.rotamq.core.cluster.registry;

import org.jspecify.annotations.Nullable;

/**
 * A key of the {@link Registry}: a kind and its parts, separated by a character that MQTT strings
 * cannot contain.
 */
public sealed interface RegistryKey {
    char SEPARATOR = '\0';

    /** Begins the keys of users, access rules, certificates and bans, which the server encodes. */
    String ACCESS_PREFIX = "u" + SEPARATOR;

    /** Begins the keys that say which node runs a bridge, which the server encodes. */
    String BRIDGE_PREFIX = "b" + SEPARATOR;

    /** A node's registration; leased. */
    record OfNode(String node) implements RegistryKey {}

    /** A node's replicated store has state that it has not handed over; not leased. */
    record OfStore(String node) implements RegistryKey {}

    /** The registry has had all records of a node's replicated store; never removed. */
    record OfMarker(String node) implements RegistryKey {}

    /**
     * A node has non-shared subscribers for a filter; leased unless their sessions are replicated.
     */
    record OfRoute(String node, String filter) implements RegistryKey {}

    /** A worker of a group; leased unless its session is persistent. */
    record OfWorker(String node, String group, String clientId) implements RegistryKey {}

    /** The owner of a client's session. */
    record OfOwner(String clientId) implements RegistryKey {}

    /** A group rule that was set at run time. */
    record OfRule(String sharePattern, String filterPattern) implements RegistryKey {}

    /** Marks that the cluster's rules are initialised, even if there are none. */
    record OfRules() implements RegistryKey {}

    /** The encoded key. */
    default String text() {
        return switch (this) {
            case OfNode(String node) -> "n" + SEPARATOR + node;
            case OfRoute(String node, String filter) -> "r" + SEPARATOR + node + SEPARATOR + filter;
            case OfWorker(String node, String group, String clientId) ->
                    "m" + SEPARATOR + node + SEPARATOR + group + SEPARATOR + clientId;
            case OfStore(String node) -> "d" + SEPARATOR + node;
            case OfMarker(String node) -> "a" + SEPARATOR + node;
            case OfOwner(String clientId) -> "s" + SEPARATOR + clientId;
            case OfRule(String share, String filter) ->
                    "c" + SEPARATOR + share + SEPARATOR + filter;
            case OfRules() -> "c";
        };
    }

    /** Null for an unknown key, which a newer release may have written. */
    static @Nullable RegistryKey parse(String text) {
        String[] parts = text.split(String.valueOf(SEPARATOR), -1);
        return switch (parts[0] + parts.length) {
            case "n2" -> new OfNode(parts[1]);
            case "r3" -> new OfRoute(parts[1], parts[2]);
            case "m4" -> new OfWorker(parts[1], parts[2], parts[3]);
            case "d2" -> new OfStore(parts[1]);
            case "a2" -> new OfMarker(parts[1]);
            case "s2" -> new OfOwner(parts[1]);
            case "c3" -> new OfRule(parts[1], parts[2]);
            case "c1" -> new OfRules();
            default -> null;
        };
    }
}
