package io.rotamq.tools.qualify.report;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.rotamq.tools.client.Packets;

/** The optional features that a broker declares in CONNACK. */
public record Capabilities(
        boolean sharedSubscriptions,
        boolean subscriptionIdentifiers,
        boolean wildcards,
        boolean retain,
        int maximumQos) {
    /** Reads a CONNACK; an absent property means that the feature is available. */
    public static Capabilities of(MqttMessage connack) {
        return new Capabilities(
                Packets.property(connack, MqttProperties.SHARED_SUBSCRIPTION_AVAILABLE, 1) == 1,
                Packets.property(connack, MqttProperties.SUBSCRIPTION_IDENTIFIER_AVAILABLE, 1) == 1,
                Packets.property(connack, MqttProperties.WILDCARD_SUBSCRIPTION_AVAILABLE, 1) == 1,
                Packets.property(connack, MqttProperties.RETAIN_AVAILABLE, 1) == 1,
                Packets.property(connack, MqttProperties.MAXIMUM_QOS, 2));
    }
}
