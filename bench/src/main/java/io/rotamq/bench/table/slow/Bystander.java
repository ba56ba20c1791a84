package io.rotamq.bench.table.slow;

import static java.util.Objects.requireNonNull;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Packets;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT 5 publisher that keeps to one node, and sends 20 jobs a second without waiting for their
 * answers. After a lost connection it sends the unanswered ones again. Thread-safe.
 */
final class Bystander implements AutoCloseable {
    private static final EventLoopGroup LOOP =
            new MultiThreadIoEventLoopGroup(
                    1, Thread.ofPlatform().daemon().factory(), NioIoHandler.newFactory());
    private static final Duration INTERVAL = Duration.ofMillis(50);
    private static final int MAX_PACKET_ID = 65_535;
    private static final int KEYS = 100;

    private final String id;
    private final Endpoint endpoint;
    private final Deque<Long> unsent = new ArrayDeque<>();
    private final SequencedMap<Integer, Long> inFlight = new LinkedHashMap<>();
    private final List<Waits.Publish> answered = new ArrayList<>();
    private final CompletableFuture<Void> pace;
    private @Nullable Connection connection;
    private boolean connecting;

    /** The node's Receive Maximum; 0 until its CONNACK. */
    private int window;

    private int packetId;
    private int refusals;
    private int lostConnections;
    private volatile boolean closed;

    /** Returns once its first job is answered. */
    Bystander(Node node) {
        id = "bystander-" + node.name();
        endpoint = new Endpoint(node.address(), null, null, null);
        pace = CompletableFuture.runAsync(this::keepPace, Thread.ofPlatform().daemon()::start);
        Wait.until("a PUBACK from " + node.name(), () -> !answered().isEmpty());
    }

    synchronized List<Waits.Publish> answered() {
        return List.copyOf(answered);
    }

    /** Negative PUBACKs and CONNACKs. */
    synchronized int refusals() {
        return refusals;
    }

    synchronized int lostConnections() {
        return lostConnections;
    }

    /** Waits for the answer to each job that is due by now. */
    void awaitAnswers() {
        long now = System.nanoTime();
        Wait.until("the PUBACKs of " + id, () -> isAnsweredUntil(now));
    }

    @Override
    public void close() {
        closed = true;
        pace.join();
        synchronized (this) {
            if (connection != null) {
                connection.send(MqttMessage.DISCONNECT);
                connection.close();
            }
        }
    }

    private synchronized boolean isAnsweredUntil(long time) {
        Long oldest = inFlight.isEmpty() ? unsent.peek() : inFlight.firstEntry().getValue();
        return oldest == null || oldest - time > 0;
    }

    private void keepPace() {
        for (long due = System.nanoTime(); !closed; due += INTERVAL.toNanos()) {
            Wait.pause(Duration.ofNanos(due - System.nanoTime()));
            if (mustConnect()) {
                connect();
            }
            publish(due);
        }
    }

    private synchronized boolean mustConnect() {
        boolean must = connection == null;
        connecting = must;
        return must;
    }

    /** Without the lock, which the event loop takes for the listener. */
    private void connect() {
        try {
            opened(Connection.open(LOOP, endpoint, new Inbound()));
        } catch (IOException _) {
            // The next job tries again.
        }
    }

    private synchronized void opened(Connection next) {
        if (connecting) {
            connection = next;
            next.send(Packets.connect(endpoint, id, true, 0, 1));
        }
    }

    private synchronized void publish(long due) {
        unsent.add(due);
        send();
    }

    private void send() {
        while (connection != null && inFlight.size() < window && !unsent.isEmpty()) {
            packetId = packetId % MAX_PACKET_ID + 1;
            inFlight.put(packetId, unsent.remove());
            String topic = Site.TOPICS + "/" + id + "-" + packetId % KEYS;
            connection.send(Packets.publish(packetId, topic, id, 1, false, 0));
        }
    }

    private synchronized void receive(MqttMessage packet) {
        int refused = Packets.reasonCode(packet) >= Packets.FAILURE ? 1 : 0;
        switch (packet.fixedHeader().messageType()) {
            case CONNACK -> {
                refusals += refused;
                if (refused == 0) {
                    window =
                            Packets.property(packet, MqttProperties.RECEIVE_MAXIMUM, MAX_PACKET_ID);
                }
            }
            case PUBACK -> {
                refusals += refused;
                long due = requireNonNull(inFlight.remove(Packets.packetId(packet)));
                answered.add(new Waits.Publish(due, System.nanoTime()));
            }
            default -> {}
        }
        send();
    }

    private synchronized void lose() {
        lostConnections += window > 0 && !closed ? 1 : 0;
        inFlight.sequencedValues().reversed().forEach(unsent::addFirst);
        inFlight.clear();
        connection = null;
        connecting = false;
        window = 0;
    }

    private final class Inbound implements Connection.Listener {
        @Override
        public void received(MqttMessage packet) {
            receive(packet);
        }

        @Override
        public void closed(String cause) {
            lose();
        }
    }
}
