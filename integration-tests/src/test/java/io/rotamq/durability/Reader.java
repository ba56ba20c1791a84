package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A subscriber whose session outlives connections; keeps its own part of QoS 2 exchanges. */
final class Reader {
    private final String name;
    private final int level;
    private final Receiver receiver;

    /** QoS 2 messages that were received and not released, by packet identifier. */
    private final Map<Integer, String> unreleased = new HashMap<>();

    /**
     * @param level of the protocol
     * @param receiver for which it reads: its own session, or the group in which it is
     */
    Reader(String name, int level, Receiver receiver) {
        this.name = name;
        this.level = level;
        this.receiver = receiver;
    }

    Receiver receiver() {
        return receiver;
    }

    /** Makes the session. */
    void subscribe(int port, String filter) {
        try (RawClient client = RawClient.connect(port)) {
            client.connect(connect());
            client.subscribe(filter, 2);
        }
    }

    /** Until the connection breaks, or the broker says that it ends. */
    void read(int port) {
        try (RawClient client = open(port)) {
            for (Received next = next(client); next != null; next = next(client)) {
                take(client, next);
            }
        } catch (AssertionError | RuntimeException e) {
            Crash.mustBeTheEndOfTheConnection(e);
        }
    }

    private static @Nullable Received next(RawClient client) {
        Received packet = client.read(Duration.ofSeconds(60));
        return packet.type() == Type.DISCONNECT ? null : packet;
    }

    private RawClient open(int port) {
        RawClient client = RawClient.connect(port);
        Received connack = client.tryConnect(connect());
        if (!connack.sessionPresent()) {
            throw new IllegalStateException("the session of " + name + " is lost");
        }
        return client;
    }

    private ConnectPacket connect() {
        return ConnectPacket.of(level, name).lasting(100_000);
    }

    private void take(RawClient client, Received packet) {
        int id = packet.packetId();
        if (packet.type() == Type.PUBREL) {
            String released = unreleased.remove(id);
            if (released != null) {
                receiver.finished(name, released);
            }
            client.send(AckPacket.pubcomp(id));
            return;
        }
        assertThat(packet.type()).as("type of %s", packet).isEqualTo(Type.PUBLISH);
        String message = packet.text();
        if (packet.qos() == 1) {
            receiver.received(name, message);
            receiver.finished(name, message);
            client.send(AckPacket.puback(id));
        } else {
            if (unreleased.putIfAbsent(id, message) == null) {
                receiver.received(name, message);
            }
            client.send(AckPacket.pubrec(id));
        }
    }
}
