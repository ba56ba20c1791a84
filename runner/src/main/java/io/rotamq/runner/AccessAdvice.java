package io.rotamq.runner;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.rotamq.tools.client.Packets;

/** Names the access rule that a refused request lacks. Empty for any other answer. */
final class AccessAdvice {
    private static final int NOT_AUTHORIZED = 0x87;

    private AccessAdvice() {}

    /** The broker does not tell a group's filter to a client that may not join it. */
    static String toSubscribe(MqttMessage subAck, WorkSettings.Source source) {
        if (!source.named()) {
            return rule(subAck, "subscribe", source.text());
        }
        String rule = rule(subAck, "subscribe", "$share/" + source.text() + "/FILTER");
        return rule.isEmpty() ? "" : rule + " (rotamq clients refusals shows the filter)";
    }

    static String toPublish(MqttMessage pubAck, String topic) {
        return rule(pubAck, "publish", topic);
    }

    private static String rule(MqttMessage answer, String action, String topic) {
        if (Packets.reasonCode(answer) != NOT_AUTHORIZED) {
            return "";
        }
        return "; the runner needs an access rule such as: rotamq acl add '%s' --action %s --user USER"
                .formatted(topic.replace("'", "'\\''"), action);
    }
}
