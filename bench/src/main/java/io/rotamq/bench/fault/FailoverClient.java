package io.rotamq.bench.fault;

import static java.util.Objects.requireNonNull;

import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.rotamq.bench.fault.history.Event;
import io.rotamq.bench.fault.history.Impact;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Packets;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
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
    private @Nullable Impact impact;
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
        impact = null;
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
            impact = null;
            drop("moving");
            node = other;
        }
    }

    /** Takes effect if it is at one of the impact's nodes, until it leaves by its own choice. */
    final void reportTo(Impact next) {
        impact = online && next.covers(node) ? next : null;
    }

    /** Reports nothing from a node that the fault has hit. */
    final void report(Consumer<Impact> what) {
        if (impact != null && impact.covers(node)) {
            what.accept(impact);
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
        if (connected) {
            report(Impact::lostConnection);
        }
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
        MqttMessageType type = packet.fixedHeader().messageType();
        if (type != MqttMessageType.DISCONNECT && Packets.reasonCode(packet) >= Packets.FAILURE) {
            report(Impact::refused);
        }
        switch (type) {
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
