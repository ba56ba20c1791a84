package io.rotamq.core.strategy;

import io.rotamq.core.port.RoutingKey;

/** The routing keys and rendezvous hashing of {@code key_shared}, for streams. Immutable. */
public final class KeyHashing {
    private final RoutingKeys keys;

    public KeyHashing(RoutingKey rule) {
        keys = new RoutingKeys(rule);
    }

    /** The message's key; a digest stands for one that is very long. */
    public String keyOf(Message message) {
        return keys.of(message).text();
    }

    /** Stored partitions depend on this function, so it must never change. */
    public static long hash(String text) {
        return Rendezvous.hash(text);
    }

    /** The consumer with the greatest weight owns the key. */
    public static long weight(long keyHash, long clientIdHash) {
        return Rendezvous.mix(keyHash ^ clientIdHash);
    }
}
