package io.rotamq.runner;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.rotamq.tools.client.Packets;

/** The packets by which RotaMQ takes a new token on an open connection. */
final class LoginRenewal {
    /** The method of the AUTH, and the property of CONNECT and CONNACK that agrees on it. */
    private static final String METHOD = "rotamq-renew-login";

    private static final int REAUTHENTICATE = 0x19;

    private LoginRenewal() {}

    static void offer(MqttMessage connect) {
        Packets.properties(connect).add(new UserProperty(METHOD, "password"));
    }

    static boolean isAgreed(MqttMessage connAck) {
        return Packets.userProperties(connAck).containsKey(METHOD);
    }

    static void answered(MqttMessage auth, WorkStatus status) {
        String refusal = Packets.text(auth, MqttProperties.REASON_STRING);
        if (refusal != null) {
            status.log("the broker did not take the new password: " + refusal);
        }
    }

    static MqttMessage auth(byte[] password) {
        MqttProperties properties = new MqttProperties();
        properties.add(new StringProperty(MqttProperties.AUTHENTICATION_METHOD, METHOD));
        properties.add(new BinaryProperty(MqttProperties.AUTHENTICATION_DATA, password));
        return MqttMessageBuilders.auth()
                .reasonCode((byte) REAUTHENTICATE)
                .properties(properties)
                .build();
    }
}
