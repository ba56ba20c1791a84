package io.rotamq.bench.fault;

import static java.util.Objects.requireNonNull;

import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.rotamq.bench.fault.history.Event;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Packets;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT 5 client that moves to the next node when its own closes, refuses or falls silent.
 * Confined to the context's thread.
 */
abstract class FailoverClient {
    private static final Duration TICK = Duration.ofMillis(250);
    private static final int PING_TICKS = 4;
    private static final int SILENCE_TICKS = 12;
    private static final int CONNACK_TICKS = 48;

    final ClientContext context;
    final String id;
    private final boolean persistent;
    private @Nullable Connection connection;
    private int connectionNumber;
    private int node;
    private int silentTicks;
    private boolean online;
    private boolean connected;
    private boolean sessionExpected;

    FailoverClient(ClientContext context, String id, boolean persistent, int node) {
        this.context = context;
        this.id = id;
        this.persistent = persistent;
        this.node = node;
    }

    abstract void onConnected(boolean sessionPresent);

    abstract void onPacket(MqttMessage packet);

    void start() {
        online = true;
        context.every(TICK, this::tick);
    }

    /** Drops the connection without DISCONNECT, and stays offline until {@link #goOnline}. */
    final void goOffline(int nextNode) {
        drop("going offline");
        online = false;
        node = nextNode;
    }

    /** The same, to come back at the same node. */
    final void goOffline() {
        goOffline(node);
    }

    final void goOnline() {
        online = true;
    }

    /** Reconnects at a node, unless it is there already. */
    final void moveTo(int other) {
        if (other != node) {
            drop("moving");
            node = other;
        }
    }

    final boolean isConnected() {
        return connected;
    }

    /** Changes whenever a connection ends. */
    final int connectionNumber() {
        return connectionNumber;
    }

    final void send(MqttMessage packet) {
        requireNonNull(connection).send(packet);
    }

    final void record(Event event) {
        context.history().accept(event);
    }

    final void note(String text) {
        record(new Event.Note(id + " at " + nodeName() + ": " + text));
    }

    final void drop(String why) {
        note(why);
        if (connection != null) {
            connection.close();
        }
        connection = null;
        connected = false;
        connectionNumber++;
        node = (node + 1) % context.nodes().size();
    }

    private void tick() {
        if (connection == null) {
            if (online) {
                connect();
            }
        } else if (++silentTicks > (connected ? SILENCE_TICKS : CONNACK_TICKS)) {
            drop("no response");
        } else if (connected && silentTicks == PING_TICKS) {
            send(MqttMessage.PINGREQ);
        }
    }

    private void connect() {
        Endpoint endpoint = new Endpoint(context.nodes().get(node), null, null, null);
        silentTicks = 0;
        try {
            connection = Connection.open(context.sockets(), endpoint, new Inbound());
            send(
                    Packets.connect(
                            endpoint,
                            id,
                            !persistent,
                            persistent ? (int) FaultWorkload.LIFETIME.toSeconds() : 0,
                            100));
        } catch (IOException e) {
            drop(String.valueOf(e.getMessage()));
        }
    }

    private void receive(MqttMessage packet) {
        silentTicks = 0;
        if (packet instanceof MqttConnAckMessage connAck && Packets.reasonCode(packet) == 0) {
            boolean present = connAck.variableHeader().isSessionPresent();
            record(new Event.Connected(id, nodeName(), sessionExpected, present));
            connected = true;
            sessionExpected = persistent;
            onConnected(present);
            return;
        }
        switch (packet.fixedHeader().messageType()) {
            case CONNACK, DISCONNECT -> drop(Packets.describeReason(packet));
            case PINGRESP -> {}
            default -> onPacket(packet);
        }
    }

    private String nodeName() {
        return "N" + (node + 1);
    }

    private final class Inbound implements Connection.Listener {
        private final int number = connectionNumber;

        @Override
        public void received(MqttMessage packet) {
            ifCurrent(() -> receive(packet));
        }

        @Override
        public void closed(String cause) {
            ifCurrent(() -> drop(cause));
        }

        private void ifCurrent(Runnable action) {
            context.after(
                    Duration.ZERO,
                    () -> {
                        if (number == connectionNumber) {
                            action.run();
                        }
                    });
        }
    }
}
