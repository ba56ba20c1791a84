package io.rotamq.runner;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.rotamq.tools.client.Packets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Sends one connection's publishes, those at QoS 1 in order and within the broker's Receive
 * Maximum. Used on the event loop only.
 */
final class Publishes {
    private static final int MAX_PACKET_ID = 65_535;

    private final Consumer<MqttMessage> out;
    private final int receiveMaximum;
    private final Queue<Request> unsent = new ArrayDeque<>();
    private final Map<Integer, Request> inFlight = new HashMap<>();
    private int lastPacketId = GroupLookup.PACKET_ID;

    private record Request(IntFunction<MqttMessage> packet, Consumer<MqttMessage> onPubAck) {}

    Publishes(Consumer<MqttMessage> out, int brokerReceiveMaximum) {
        this.out = out;
        receiveMaximum = Math.min(brokerReceiveMaximum, MAX_PACKET_ID - GroupLookup.PACKET_ID);
    }

    /**
     * @param packet builds the PUBLISH for a packet identifier
     */
    void send(IntFunction<MqttMessage> packet, Consumer<MqttMessage> onPubAck) {
        unsent.add(new Request(packet, onPubAck));
        sendWaiting();
    }

    void sendAtQos0(MqttMessage publish) {
        out.accept(publish);
    }

    void answered(MqttMessage pubAck) {
        Request request = inFlight.remove(Packets.packetId(pubAck));
        if (request != null) {
            request.onPubAck().accept(pubAck);
        }
        sendWaiting();
    }

    /** Whether the broker has answered every publish. */
    boolean isConfirmed() {
        return inFlight.isEmpty();
    }

    private void sendWaiting() {
        while (inFlight.size() < receiveMaximum && !unsent.isEmpty()) {
            Request request = unsent.remove();
            do {
                lastPacketId =
                        lastPacketId == MAX_PACKET_ID
                                ? GroupLookup.PACKET_ID + 1
                                : lastPacketId + 1;
            } while (inFlight.putIfAbsent(lastPacketId, request) != null);
            out.accept(request.packet().apply(lastPacketId));
        }
    }
}
