package io.rotamq.core;

import io.rotamq.core.port.Connection;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ConnectProperties;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Pubcomp;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Pubrec;
import io.rotamq.mqtt.Pubrel;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.SubscribeRequest;
import io.rotamq.mqtt.Unsubscribe;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import java.util.function.IntFunction;

/**
 * A client's connection without a network: the core gets each packet at once, on the test's thread.
 * A subclass says what becomes of the broker's packets.
 */
public abstract class FakeConnection implements Connection {
    private final IntFunction<Shard> shards;
    private Client client;
    private boolean writable = true;
    private boolean closed;

    protected FakeConnection(IntFunction<Shard> shards, int shard) {
        this.shards = shards;
        this.client = shards.apply(shard).accept(this);
    }

    protected static ConnectProperties connectProperties(
            long expiry, int receiveMaximum, List<UserProperty> properties) {
        return new ConnectProperties(
                expiry, receiveMaximum, Long.MAX_VALUE, 0, false, true, null, null, properties);
    }

    public final void toBroker(Packet packet) {
        client.receive(packet);
    }

    protected final void sendSubscribe(
            String filter, int qos, int identifier, List<UserProperty> properties) {
        SubscribeRequest request = new SubscribeRequest(filter, qos, false, false, 0);
        toBroker(new Subscribe(1, identifier, List.of(request), properties));
    }

    /** With a message expiry in seconds; -1 for none. */
    protected final void sendPublish(
            String topic, byte[] payload, int qos, int packetId, boolean retain, long expiry) {
        toBroker(
                new Publish(
                        TopicName.of(topic),
                        payload,
                        qos,
                        retain,
                        false,
                        qos == 0 ? 0 : packetId,
                        expiry,
                        Publish.NO_PROPERTIES));
    }

    public final void unsubscribe(String filter) {
        toBroker(new Unsubscribe(2, List.of(filter), List.of()));
    }

    public final void puback(int packetId) {
        toBroker(new Puback(packetId, ReasonCode.SUCCESS, Details.NONE));
    }

    public final void pubrec(int packetId) {
        toBroker(new Pubrec(packetId, ReasonCode.SUCCESS, Details.NONE));
    }

    public final void pubrel(int packetId) {
        toBroker(new Pubrel(packetId, ReasonCode.SUCCESS, Details.NONE));
    }

    public final void pubcomp(int packetId) {
        toBroker(new Pubcomp(packetId, ReasonCode.SUCCESS, Details.NONE));
    }

    /** Whether its socket is full from now on. */
    public final void blocked(boolean full) {
        writable = !full;
        if (writable) {
            client.writable();
        }
    }

    /** The connection ends without a DISCONNECT. */
    public final void drop() {
        client.closed();
    }

    public final boolean isClosed() {
        return closed;
    }

    @Override
    public void established(
            ProtocolVersion version, long maximum, int aliases, boolean problemInformation) {}

    @Override
    public boolean fits(Publish publish, long messageExpiry, int[] subscriptionIds) {
        return true;
    }

    @Override
    public boolean isWritable() {
        return writable;
    }

    @Override
    public void setReading(boolean reading) {}

    @Override
    public void close() {
        closed = true;
    }

    @Override
    public void moveTo(int shard, Connect connect) {
        client = shards.apply(shard).accept(this);
        client.receive(connect);
    }

    @Override
    public ConnectionInfo info() {
        return new ConnectionInfo("test", "test:1", null);
    }
}
