package io.rotamq.bridge.local;

import io.rotamq.bridge.relay.Transfer;
import io.rotamq.core.Client;
import io.rotamq.core.Shard;
import io.rotamq.core.connection.access.LoginGrant;
import io.rotamq.core.connection.access.LoginMethod;
import io.rotamq.core.connection.client.Traffic;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Publish;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for the socket between a bridge and its session: passes packets between the bridges'
 * thread and the session's shard, within bounds of memory in both directions.
 */
final class LocalConnection implements Connection {

    /**
     * Above the bridge's own limit, so that it sees what is dropped. The session bounds its QoS 1
     * deliveries itself.
     */
    private static final long MAX_QOS_0_BYTES = 2 * LocalSession.MAX_QOS_0_BYTES;

    private static final ConnectionInfo INFO = new ConnectionInfo("bridge", "127.0.0.1:0", null);
    private static final Authenticator.Result LOGIN =
            new Authenticator.Result.Accepted(
                    null, new LoginGrant(LoginMethod.BRIDGE, null, null, 0));

    /** Called on the bridges' thread. */
    interface Listener {
        void received(Packet packet);

        /** The shard has handled a batch. */
        void handled(long bytes);

        void closed();
    }

    /** Packets and other work for the shard, in order. */
    record Batch(List<Consumer<LocalConnection>> steps, long bytes) {}

    private final LocalNode local;
    private final Executor bridgeThread;
    private final Listener listener;
    private final AtomicLong qos0Bytes = new AtomicLong();
    private final AtomicBoolean overflowed = new AtomicBoolean();
    private volatile Shard shard;

    // Owned by the shard.
    private final Deque<Consumer<LocalConnection>> steps = new ArrayDeque<>();
    private List<Packet> outgoing = new ArrayList<>();
    private @Nullable Client client;
    private boolean reading = true;
    private boolean closed;
    private long messagesReceived;
    private long bytesReceived;
    private long messagesSent;
    private long bytesSent;

    LocalConnection(LocalNode local, String clientId, Executor bridgeThread, Listener listener) {
        this.local = local;
        this.bridgeThread = bridgeThread;
        this.listener = listener;
        this.shard = local.node().shard(local.node().admin().shardOf(clientId));
    }

    /** Any thread. Nothing may be {@linkplain #post posted} before the CONNACK. */
    void open(Connect connect) {
        executor()
                .execute(() -> {
                    reading = true;
                    client = shard.accept(this);
                    client.receive(connect);
                });
    }

    /** Any thread. It bypasses the mailbox, within which SUBSCRIBE must not run. */
    void post(Batch batch) {
        executor()
                .execute(() -> {
                    steps.addAll(batch.steps());
                    steps.add(_ -> handled(batch.bytes()));
                    runSteps();
                });
    }

    private void handled(long bytes) {
        handOver();
        bridgeThread.execute(() -> listener.handled(bytes));
    }

    private void runSteps() {
        if (isCongested()) {
            var _ = executor().schedule(this::runSteps, 1, TimeUnit.MILLISECONDS);
            return;
        }
        shard.beginBatch();
        try {
            while ((reading || closed) && !steps.isEmpty()) {
                steps.remove().accept(this);
            }
        } finally {
            shard.endBatch();
        }
    }

    private boolean isCongested() {
        for (int i = 0; i < local.node().shards(); i++) {
            if (i != shard.index() && local.node().shard(i).isCongested()) {
                return true;
            }
        }
        return local.node().streams().isCongested(shard.index());
    }

    private ScheduledExecutorService executor() {
        return local.executors().apply(shard.index());
    }

    /** For a step. */
    Shard shard() {
        return shard;
    }

    /** A step. */
    void receive(Packet packet) {
        if (client == null || closed) {
            return;
        }
        if (packet instanceof Publish publish) {
            messagesReceived++;
            bytesReceived += publish.payload().length;
        }
        client.receive(packet);
    }

    /** A step. */
    void receivePuback(int packetId) {
        if (client != null && !closed) {
            client.receivePuback(packetId);
        }
    }

    /** Any thread: the bridge no longer holds this QoS 0 message. */
    void release(Publish message) {
        long bytes = Transfer.bytes(message);
        long held = qos0Bytes.addAndGet(-bytes);
        if (held < MAX_QOS_0_BYTES && held + bytes >= MAX_QOS_0_BYTES) {
            executor()
                    .execute(() -> {
                        if (client != null) {
                            client.writable();
                        }
                    });
        }
    }

    @Override
    public void established(
            ProtocolVersion version, long maximumPacketSize, int aliases, boolean problems) {}

    /** The packets of one turn of the shard wake the bridges' thread once. */
    @Override
    public void send(Packet packet) {
        if (outgoing.isEmpty()) {
            executor().execute(this::handOver);
        }
        outgoing.add(packet);
    }

    private void handOver() {
        List<Packet> packets = outgoing;
        if (!packets.isEmpty()) {
            outgoing = new ArrayList<>();
            bridgeThread.execute(() -> packets.forEach(listener::received));
        }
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
        messagesSent++;
        bytesSent += publish.payload().length;
        if (qos == 0) {
            qos0Bytes.addAndGet(Transfer.bytes(publish));
        }
        send(
                new Publish(
                        publish.topic(),
                        publish.payload(),
                        qos,
                        retain,
                        dup,
                        packetId,
                        messageExpiry,
                        publish.properties()));
    }

    @Override
    public boolean isWritable() {
        boolean writable = qos0Bytes.get() < MAX_QOS_0_BYTES;
        if (!writable) {
            overflowed.set(true);
        }
        return writable;
    }

    /** Any thread: whether the session may have dropped QoS 0 since the last call. */
    boolean hasOverflowed() {
        return overflowed.getAndSet(false);
    }

    @Override
    public void setReading(boolean wanted) {
        if (wanted && !reading && !steps.isEmpty()) {
            executor().execute(this::runSteps);
        }
        reading = wanted;
    }

    @Override
    public boolean isReading() {
        return reading;
    }

    @Override
    public void close() {
        Client open = client;
        if (!closed && open != null) {
            closed = true;
            executor()
                    .execute(() -> {
                        open.closed();
                        runSteps();
                        handOver();
                        bridgeThread.execute(listener::closed);
                    });
        }
    }

    @Override
    public void moveTo(int index, Connect connect) {
        shard = local.node().shard(index);
        open(connect);
    }

    @Override
    public ConnectionInfo info() {
        return INFO;
    }

    @Override
    public boolean isInternal() {
        return true;
    }

    @Override
    public Traffic traffic() {
        return new Traffic(messagesReceived, bytesReceived, messagesSent, bytesSent);
    }

    @Override
    public Authenticator.Result login() {
        return LOGIN;
    }
}
