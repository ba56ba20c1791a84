package io.rotamq.runner;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.rotamq.tools.client.Packets;
import java.util.Map;

/**
 * What a broker has granted a subscription, and what RotaMQ says about its group in SUBACK.
 *
 * @param explicit whether jobs are settled by publishing
 * @param persistent whether the session outlives the connection
 * @param results whether the broker takes {@code dead}, {@code retry} and {@code return} in a
 *     PUBACK, and {@code return} in a DISCONNECT or settlement
 * @param maxAttempts the group's; 0 for no limit
 * @param type the group's; empty if the broker does not say
 * @param maxInflight how many jobs the group gives a worker at a time; 0 if the broker does not say
 */
record Terms(
        boolean explicit,
        boolean persistent,
        boolean results,
        Order order,
        int maxAttempts,
        String type,
        int maxInflight) {
    /** What the group keeps in order. */
    enum Order {
        NOTHING,
        /** The broker has one job of each key out at a time. */
        KEYS,
        /** It sends jobs in order, several at a time. Assumed of a broker that does not say. */
        DELIVERIES
    }

    static Terms of(MqttMessage subAck, boolean explicit, boolean persistent) {
        return of(Packets.userProperties(subAck), explicit, persistent);
    }

    static Terms of(Map<String, String> group, boolean explicit, boolean persistent) {
        return new Terms(
                explicit,
                persistent,
                group.containsKey("rotamq-results"),
                switch (group.getOrDefault("group-order", "")) {
                    case "none" -> Order.NOTHING;
                    case "key" -> Order.KEYS;
                    default -> Order.DELIVERIES;
                },
                count(group, "group-max-attempts"),
                group.getOrDefault("group-type", ""),
                count(group, "group-max-inflight"));
    }

    private static int count(Map<String, String> group, String name) {
        String text = group.getOrDefault(name, "");
        return text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
    }
}
