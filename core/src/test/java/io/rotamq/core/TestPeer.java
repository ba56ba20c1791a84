package io.rotamq.core;

import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Ports;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ConnectProperties;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Pubrel;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Suback;
import io.rotamq.mqtt.UserProperty;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A client on one shard of a node, driven packet by packet. It notes a PUBLISH as {@code
 * payload/qos/id}, with {@code !} for DUP, and other packets by name.
 */
final class TestPeer extends RecordingConnection {
    /** Answers to SUBSCRIBE, as {@code code} or {@code code: reason}. */
    final List<String> subscribed = new ArrayList<>();

    /** Codes of the answers to publishes that are errors. */
    final List<ReasonCode> refusals = new ArrayList<>();

    private int[] tooLarge = {};

    private TestPeer(Shard shard, boolean writable) {
        super(_ -> shard, 0);
        if (!writable) {
            blocked(true);
        }
    }

    /** A node whose shards work only when the test runs them; the time is what the test says. */
    static Node node(CoreSettings settings, long[] now) {
        return new Node(
                settings,
                new Ports(
                        () -> now[0], shard -> {}, Authenticator.ACCEPT_ALL, Authorizer.ALLOW_ALL),
                1);
    }

    static TestPeer connect(Shard shard, String id, int receiveMaximum) {
        return connect(shard, id, receiveMaximum, true);
    }

    /** With a socket that has room, or has none from the beginning. */
    static TestPeer connect(Shard shard, String id, int receiveMaximum, boolean writable) {
        return connect(shard, id, receiveMaximum, writable, 1_000);
    }

    /** For a session that outlives its connection by so many seconds. */
    static TestPeer connect(
            Shard shard, String id, int receiveMaximum, boolean writable, long expiry) {
        TestPeer peer = new TestPeer(shard, writable);
        peer.connect(id, receiveMaximum, expiry);
        return peer;
    }

    /** For a session that ends with the connection. */
    static TestPeer connectForNow(Shard shard, String id) {
        TestPeer peer = new TestPeer(shard, true);
        peer.connect(id, 100, 0);
        return peer;
    }

    private void connect(String id, int receiveMaximum, long expiry) {
        ConnectProperties properties = connectProperties(expiry, receiveMaximum, List.of());
        toBroker(new Connect(ProtocolVersion.MQTT_5, id, false, 0, properties, null, null, null));
    }

    void subscribe(String filter, int qos) {
        subscribe(filter, qos, List.of());
    }

    void subscribe(String filter, int qos, List<UserProperty> properties) {
        sendSubscribe(filter, qos, 0, properties);
    }

    /** With an expiry in seconds; -1 for none. */
    void publish(String topic, int qos, int number, long expiry) {
        sendPublish(topic, new byte[] {(byte) number}, qos, number, false, expiry);
        pubrel(number);
    }

    /** A negative acknowledgement. */
    void refuse(int packetId) {
        toBroker(new Puback(packetId, ReasonCode.UNSPECIFIED_ERROR, Details.NONE));
    }

    /** From the next packet on it takes no message with these numbers. */
    void tooLarge(int... numbers) {
        tooLarge = numbers;
    }

    @Override
    public void send(Packet packet) {
        switch (packet) {
            case Pubrel pubrel -> received.add("PUBREL " + pubrel.packetId());
            case Puback puback -> {
                received.add("PUBACK " + puback.packetId());
                if (puback.reasonCode().isError()) {
                    refusals.add(puback.reasonCode());
                }
            }
            case Suback suback -> {
                String reason = suback.details().reasonString();
                String code = Integer.toHexString(suback.reasonCodes().getFirst().code());
                subscribed.add(reason == null ? code : code + ": " + reason);
            }
            default -> {}
        }
    }

    @Override
    public boolean fits(Publish publish, long messageExpiry, int[] subscriptionIds) {
        return Arrays.stream(tooLarge).noneMatch(number -> number == publish.payload()[0]);
    }

    @Override
    public void publish(
            Publish publish,
            int packetId,
            int qos,
            boolean dup,
            boolean retain,
            long messageExpiry,
            int[] subscriptionIds) {
        received.add(publish.payload()[0] + "/" + qos + "/" + packetId + (dup ? "!" : ""));
    }

    @Override
    public void moveTo(int shard, Connect connect) {
        throw new AssertionError("moved");
    }
}
