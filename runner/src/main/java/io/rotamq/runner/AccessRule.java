package io.rotamq.runner;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.rotamq.tools.client.Packets;

/**
 * The access rule that a request of the runner needs.
 *
 * @param note follows the rule in a message
 */
record AccessRule(String action, String topic, String note) {
    private static final int NOT_AUTHORIZED = 0x87;

    /** The broker does not tell a group's filter to a client that may not join it. */
    static AccessRule toSubscribe(WorkSettings.Source source) {
        return source.named()
                ? new AccessRule(
                        "subscribe",
                        "$share/" + source.text() + "/FILTER",
                        " (rotamq clients refusals shows the filter)")
                : new AccessRule("subscribe", source.text(), "");
    }

    static AccessRule toPublish(String topic) {
        return new AccessRule("publish", topic, "");
    }

    /** What to add to the reason of a refusal; empty unless access was denied. */
    String advice(MqttMessage answer) {
        if (Packets.reasonCode(answer) != NOT_AUTHORIZED) {
            return "";
        }
        return "; the runner needs an access rule such as: rotamq acl add '%s' --action %s --user USER%s"
                .formatted(topic.replace("'", "'\\''"), action, note);
    }
}
