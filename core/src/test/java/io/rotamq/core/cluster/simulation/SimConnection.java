package io.rotamq.core.cluster.simulation;

import io.rotamq.core.Client;
import io.rotamq.core.cluster.simulation.Messages.Reception;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Publish;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One network connection of a device; both ends learn at their own pace what the other did. */
final class SimConnection implements Connection {
    final Device device;
    final Host host;
    final long incarnation;
    final int number;

    /** What each end has not read yet. */
    final Deque<Packet> toServer = new ArrayDeque<>();

    final Deque<Object> toClient = new ArrayDeque<>();

    /** What the client got on it and has to acknowledge, by packet identifier. */
    final Map<Integer, Reception> receptions = new HashMap<>();

    private final World world;
    private @Nullable Client server;

    /** The broker has sent CONNACK. */
    private boolean accepted;

    /** The broker has closed it. */
    private boolean closed;

    /** The client has gone. */
    private boolean dropped;

    /** The broker knows that it is gone. */
    private boolean over;

    /** It changes its shard just now. */
    private boolean moving;

    /** A PUBLISH on its way to the client. */
    record Arrival(Publish publish, int packetId, int qos, boolean dup, boolean retain, int[] ids) {
        @Override
        public String toString() {
            return Messages.number(publish) + "/" + qos + "/" + packetId + (dup ? "!" : "");
        }
    }

    SimConnection(World world, Device device, Host host, int shard, int number) {
        this.world = world;
        this.device = device;
        this.host = host;
        this.number = number;
        this.incarnation = host.incarnation();
        host.node().shard(shard).execute(() -> server = host.node().shard(shard).accept(this));
    }

    /** Whether the process that it leads to is at work. */
    boolean isLive() {
        return host.isWorking() && host.incarnation() == incarnation;
    }

    /** Whether the process is there, at work or not. */
    boolean isLost() {
        return !host.isRunning() || host.incarnation() != incarnation;
    }

    /** The client goes without a word; the broker hears later. */
    void drop() {
        dropped = true;
        toClient.clear();
    }

    boolean isDropped() {
        return dropped;
    }

    /** Whether the client has read all, and nothing will follow. */
    boolean isAtEnd() {
        return toClient.isEmpty() && (closed || isLost());
    }

    /** Whether the broker serves a client on it, as far as it knows. */
    boolean isServed() {
        return accepted && !closed && !over && !isLost();
    }

    /** Whether the broker has closed it, or knows that it is gone. */
    boolean isEnded() {
        return closed || over || isLost();
    }

    /** Whether the broker has not heard yet that it is gone. */
    boolean isHeld() {
        return !over && isLive();
    }

    boolean isClosed() {
        return closed;
    }

    /** Nothing will happen on it any more. */
    boolean isOver() {
        return dropped && (over || isLost());
    }

    /** Whether the broker has something to do for it. */
    boolean hasInput() {
        return server != null
                && !moving
                && !over
                && isLive()
                && (closed || dropped || !toServer.isEmpty());
    }

    /** The broker hears one thing. */
    void deliverInput() {
        Client told = Objects.requireNonNull(server);
        Packet packet = toServer.poll();
        if (closed || packet == null) {
            over = true;
            world.log(() -> this + " is lost");
            told.closed();
            return;
        }
        world.log(() -> this + " -> " + Trace.of(packet));
        device.beforeReceive(this, packet);
        told.receive(packet);
        device.afterReceive(this, packet);
    }

    @Override
    public void established(
            ProtocolVersion version, long maximum, int aliases, boolean problemInformation) {}

    @Override
    public void send(Packet packet) {
        if (packet instanceof Connack connack && !connack.reasonCode().isError()) {
            accepted = true;
            device.accepted(this);
        } else if (packet instanceof Disconnect disconnect) {
            device.disconnects(this, disconnect);
        }
        if (!dropped) {
            toClient.add(packet);
        }
        world.log(() -> this + " <- " + Trace.of(packet));
    }

    @Override
    public boolean fits(Publish publish, long messageExpiry, int[] subscriptionIds) {
        return true;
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
        Arrival arrival = new Arrival(publish, packetId, qos, dup, retain, subscriptionIds.clone());
        if (!dropped) {
            toClient.add(arrival);
        }
        world.log(() -> this + " <- PUBLISH " + arrival);
        device.sent(this, arrival);
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void setReading(boolean reading) {}

    @Override
    public void close() {
        if (!closed) {
            world.log(() -> this + " closed");
        }
        closed = true;
    }

    @Override
    public void moveTo(int shard, Connect connect) {
        moving = true;
        host.node()
                .shard(shard)
                .execute(() -> {
                    moving = false;
                    Client moved = host.node().shard(shard).accept(this);
                    server = moved;
                    moved.receive(connect);
                });
    }

    @Override
    public ConnectionInfo info() {
        return new ConnectionInfo("test", "test:1", null);
    }

    @Override
    public String toString() {
        return device.id + "#" + number + "@" + host.name;
    }
}
