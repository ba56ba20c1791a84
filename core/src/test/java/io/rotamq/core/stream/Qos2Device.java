package io.rotamq.core.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.FakeConnection;
import io.rotamq.core.Node;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ConnectProperties;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Pubcomp;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Pubrec;
import io.rotamq.mqtt.Pubrel;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Publishes at QoS 2 in a persistent session, always with the lowest free packet identifier, and
 * resends as MQTT prescribes. The packets on their way are lost with a connection.
 */
final class Qos2Device {
    final String id;

    /** As {@code topic payload}, by their PUBREC. */
    final List<String> accepted = new ArrayList<>();

    final List<String> refused = new ArrayList<>();

    private final ProtocolVersion version;

    /** The PUBLISH or PUBREL to send again. */
    private final Map<Integer, Packet> unfinished = new LinkedHashMap<>();

    private Wire wire;

    Qos2Device(String id, ProtocolVersion version) {
        this.id = id;
        this.version = version;
    }

    void connect(Node node, boolean cleanStart) {
        if (cleanStart) {
            unfinished.clear();
        }
        wire = new Wire(node);
        ConnectProperties properties =
                new ConnectProperties(
                        0xFFFF_FFFFL, 10, Long.MAX_VALUE, 0, false, true, null, null, List.of());
        wire.toBroker(new Connect(version, id, cleanStart, 0, properties, null, null, null));
    }

    boolean isAt(Node node) {
        return wire != null && wire.node == node && !wire.isClosed();
    }

    boolean isConnected() {
        return wire.connected && !wire.isClosed();
    }

    int unfinished() {
        return unfinished.size();
    }

    void publish(String topic, String payload) {
        int packetId = 1;
        while (unfinished.containsKey(packetId)) {
            packetId++;
        }
        unfinished.put(packetId, packet(topic, payload, packetId, true));
        wire.toBroker.add(packet(topic, payload, packetId, false));
    }

    private static Publish packet(String topic, String payload, int packetId, boolean dup) {
        return new Publish(
                TopicName.of(topic),
                payload.getBytes(UTF_8),
                2,
                false,
                dup,
                packetId,
                -1,
                Publish.NO_PROPERTIES);
    }

    /** Moves a packet each way; false if there is none. */
    boolean step() {
        if (wire.isClosed() || (wire.toBroker.isEmpty() && wire.toDevice.isEmpty())) {
            return false;
        }
        if (!wire.toDevice.isEmpty()) {
            receive(wire.toDevice.remove());
        }
        if (!wire.toBroker.isEmpty()) {
            wire.toBroker(wire.toBroker.remove());
        }
        return true;
    }

    private void receive(Packet packet) {
        switch (packet) {
            case Connack connack when !connack.reasonCode().isError() -> {
                wire.connected = true;
                wire.toBroker.addAll(unfinished.values());
            }
            case Pubrec(var packetId, var code, var _) -> {
                Publish publish = (Publish) unfinished.remove(packetId);
                (code.isError() ? refused : accepted)
                        .add(publish.topic() + " " + new String(publish.payload(), UTF_8));
                if (!code.isError()) {
                    Pubrel pubrel = new Pubrel(packetId, ReasonCode.SUCCESS, Details.NONE);
                    unfinished.put(packetId, pubrel);
                    wire.toBroker.add(pubrel);
                }
            }
            case Pubcomp pubcomp -> unfinished.remove(pubcomp.packetId());
            default -> {}
        }
    }

    private static final class Wire extends FakeConnection {
        final Node node;
        final Deque<Packet> toBroker = new ArrayDeque<>();
        final Deque<Packet> toDevice = new ArrayDeque<>();
        boolean connected;

        Wire(Node node) {
            super(node::shard, 0);
            this.node = node;
        }

        @Override
        public void send(Packet packet) {
            toDevice.add(packet);
        }

        @Override
        public void publish(
                Publish publish,
                int packetId,
                int qos,
                boolean dup,
                boolean retain,
                long expiry,
                int[] identifiers) {}
    }
}
