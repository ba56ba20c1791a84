package io.rotamq.runner;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.rotamq.tools.client.Packets;
import java.util.Set;

/** How a connection to a broker ended. */
record SessionEnd(Kind kind, String cause, boolean wasSubscribed) {
    private static final int SESSION_TAKEN_OVER = 0x8E;

    /** Reason codes of CONNACK and SUBACK with which the broker says "not now". */
    private static final Set<Integer> TEMPORARY = Set.of(0x80, 0x88, 0x89, 0x97, 0x9C, 0x9D, 0x9F);

    static boolean isTakeover(MqttMessage disconnect) {
        return Packets.reasonCode(disconnect) == SESSION_TAKEN_OVER;
    }

    enum Kind {
        DRAINED,
        /** The runner has left, to give its jobs back while it is paused. */
        PAUSED,
        LOST,
        /** Retrying will not help, unless someone changes the broker or the options. */
        REFUSED,
        TAKEN_OVER;

        /** For a CONNACK or SUBACK that reports a failure. */
        static Kind ofRefusal(MqttMessage packet) {
            return TEMPORARY.contains(Packets.reasonCode(packet)) ? LOST : REFUSED;
        }

        /** For a group that was not found. Another broker's code says nothing about it. */
        static Kind ofLookup(MqttMessage subAck) {
            return GroupLookup.isUnderstood(subAck) ? ofRefusal(subAck) : REFUSED;
        }

        /** For a connection that closes before its SUBACK, perhaps at the wrong kind of peer. */
        static Kind ofEarlyClose(String cause) {
            return cause.startsWith("TLS failed") && !cause.contains("timed out")
                            || cause.contains("not valid MQTT")
                    ? REFUSED
                    : LOST;
        }
    }
}
