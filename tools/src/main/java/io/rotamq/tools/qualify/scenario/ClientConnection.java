package io.rotamq.tools.qualify.scenario;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Packets;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/** One connection of a {@link Client}: logs its packets and matches replies to requests. */
final class ClientConnection implements Connection.Listener {
    /** Far more than any check causes; bounds memory when a broker redelivers in a loop. */
    private static final int MAX_PACKETS = 2_000;

    private record ReplyKey(MqttMessageType type, int packetId) {}

    private final Scenario scenario;
    private final String name;
    private final int number;
    private final ObjLongConsumer<MqttPublishMessage> onPublish;
    private final Map<ReplyKey, MqttMessage> replies = new HashMap<>();
    private final Connection socket;
    private boolean open = true;
    private boolean closing;

    /** Confined to the network thread. */
    private int packets;

    ClientConnection(
            Scenario scenario,
            String name,
            int number,
            ObjLongConsumer<MqttPublishMessage> onPublish) {
        this.scenario = scenario;
        this.name = name;
        this.number = number;
        this.onPublish = onPublish;
        try {
            socket = Connection.open(scenario.network, scenario.settings.endpoint(), this);
        } catch (IOException e) {
            throw CheckEndedException.notRun(String.valueOf(e.getMessage()));
        }
    }

    boolean isOpen() {
        return open;
    }

    void send(MqttMessage packet) {
        if (open && !closing) {
            scenario.log.add(scenario.id, scenario.loop.micros(), name, number, true, packet);
            socket.send(packet);
        }
    }

    /** Sends a packet and waits for the reply with its packet identifier. */
    MqttMessage request(MqttMessage packet, MqttMessageType replyType) {
        ReplyKey key = new ReplyKey(replyType, Packets.packetId(packet));
        Duration limit = scenario.settings.replyTimeout();
        send(packet);
        scenario.loop.runUntil(() -> !open || replies.containsKey(key), limit);
        MqttMessage reply = replies.remove(key);
        if (reply == null) {
            abort();
            throw CheckEndedException.notRun(
                    "%s: no %s within %d s".formatted(name, replyType, limit.toSeconds()));
        }
        return reply;
    }

    void pingEvery(Duration interval) {
        scenario.loop.schedule(
                interval,
                () -> {
                    if (open) {
                        send(MqttMessage.PINGREQ);
                        pingEvery(interval);
                    }
                });
    }

    /** Sends DISCONNECT, and gives the broker time to close first so that it reads the packet. */
    void disconnect() {
        send(MqttMessageBuilders.disconnect().build());
        closing = true;
        scenario.loop.runUntil(() -> !open, scenario.settings.settle());
        abort();
    }

    /** Closes the socket; packets that are still on their way are logged and ignored. */
    void abort() {
        open = false;
        socket.close();
    }

    @Override
    public void received(MqttMessage packet) {
        long micros = scenario.loop.micros();
        if (++packets < MAX_PACKETS) {
            scenario.loop.post(() -> handle(packet, micros));
        } else if (packets == MAX_PACKETS) {
            closed("the broker sent " + MAX_PACKETS + " packets on one connection");
        }
    }

    @Override
    public void closed(String cause) {
        scenario.loop.post(() -> lost(cause));
    }

    private void handle(MqttMessage packet, long micros) {
        scenario.log.add(scenario.id, micros, name, number, false, packet);
        if (!open) {
            return;
        }
        MqttMessageType type = packet.fixedHeader().messageType();
        switch (type) {
            case PUBLISH -> onPublish.accept((MqttPublishMessage) packet, micros);
            case PUBREL ->
                    send(
                            Packets.acknowledgement(
                                    MqttMessageType.PUBCOMP, Packets.packetId(packet), 0));
            case DISCONNECT -> lost("the broker sent " + Packets.describeReason(packet));
            default -> replies.put(new ReplyKey(type, Packets.packetId(packet)), packet);
        }
    }

    private void lost(String cause) {
        boolean unexpected = open && !closing && !scenario.isCleaningUp();
        abort();
        if (unexpected) {
            throw CheckEndedException.notRun(name + ": " + cause);
        }
    }
}
