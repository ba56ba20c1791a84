package io.rotamq.core;

import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.MemoryStore;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.Store;
import io.rotamq.core.session.lifecycle.ReplaceableSessions;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ConnectProperties;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Pubcomp;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Pubrec;
import io.rotamq.mqtt.Pubrel;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Suback;
import io.rotamq.mqtt.Unsuback;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.Will;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node on a store in memory that crashes and starts anew as a test wants. Shards and store work
 * only when the test lets them.
 */
public final class DurableBroker {
    /** An hour that only the wall clock knows. */
    public static final long HOUR = 3_600_000;

    private final int shards;
    private MemoryStore store;
    private Node node;
    private long now;
    private long wall = 1_700_000_000_000L;

    private long skipped;
    private long skippedTo;
    private CoreSettings settings;

    public DurableBroker(int shards) {
        this(CoreSettings.defaults(shards));
    }

    public DurableBroker(CoreSettings settings) {
        this.settings = settings;
        this.shards = settings.shards();
        this.store = new MemoryStore(10);
        this.node = start();
    }

    private Node start() {
        Clock clock =
                new Clock() {
                    @Override
                    public long millis() {
                        return now;
                    }

                    @Override
                    public long wallMillis() {
                        return wall;
                    }

                    @Override
                    public long skippedSince(long wallMillis) {
                        return wallMillis < skippedTo ? skipped : 0;
                    }
                };
        Ports ports =
                new Ports(
                        clock, shard -> {}, Authenticator.ACCEPT_ALL, Authorizer.ALLOW_ALL, store);
        Node started = new Node(settings, ports, 1);
        started.recover(Store.Progress.NONE);
        return started;
    }

    public Node node() {
        return node;
    }

    public MemoryStore store() {
        return store;
    }

    public Shard shard(int index) {
        return node.shard(index);
    }

    /** Shards work until nothing is left to do, without any commit. */
    public void work() {
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < shards; i++) {
                node.shard(i).run();
            }
        }
    }

    /** Shards and store work until nothing is left to do. */
    public void settle() {
        work();
        while (store.run() > 0) {
            work();
        }
    }

    /** One batch is committed, and the shards hear of it. */
    public boolean commit() {
        boolean done = store.step();
        work();
        return done;
    }

    /** The process ends at this very moment, and starts anew after some time. */
    public void crash(long downtime) {
        store = store.crash();
        wall += downtime;
        now = 0;
        node = start();
        work();
    }

    public void crash() {
        crash(0);
    }

    /** The process ends, and starts anew with another configuration. */
    public void crash(CoreSettings next) {
        settings = next;
        crash(0);
    }

    /** The clock adopts a jump forward, once. */
    public void skip(long millis) {
        wall += millis;
        skipped = millis;
        skippedTo = wall;
    }

    /** Time goes by while the broker works. */
    public void pass(long millis) {
        now += millis;
        wall += millis;
        for (int i = 0; i < shards; i++) {
            node.shard(i).tick();
        }
        work();
    }

    public long entries(Store.Kind kind) {
        long[] count = new long[1];
        store.forEach(kind, (key, value) -> count[0]++);
        return count[0];
    }

    public Peer peer(int shard, String id) {
        return new Peer(shard, id);
    }

    /**
     * A client; its session expires after an hour unless it says otherwise. It notes a PUBLISH as
     * {@code payload/qos/id}, with {@code !} for DUP.
     */
    public final class Peer extends RecordingConnection {
        private final String id;
        private int receiveMaximum = 100;

        /** The Reason String of the latest CONNACK or SUBACK. */
        public @Nullable String reason;

        public Peer(int shard, String id) {
            super(DurableBroker.this::shard, shard);
            this.id = id;
        }

        public Peer connect() {
            return connect(false, 3_600, null);
        }

        /** With another Receive Maximum. */
        public Peer connectFor(int deliveries) {
            receiveMaximum = deliveries;
            return connect();
        }

        public Peer connect(boolean clean, long expiry, @Nullable Will will) {
            return connect(ProtocolVersion.MQTT_5, clean, expiry, will);
        }

        public Peer connect(
                ProtocolVersion version, boolean clean, long expiry, @Nullable Will will) {
            ConnectProperties properties = connectProperties(expiry, receiveMaximum, List.of());
            toBroker(new Connect(version, id, clean, 0, properties, will, null, null));
            return this;
        }

        /** As the runner does, which asks the broker for a session that keeps its group. */
        public Peer connectKeeping(String group) {
            List<UserProperty> asks =
                    List.of(new UserProperty(ReplaceableSessions.PROPERTY, group));
            ConnectProperties properties = connectProperties(0, receiveMaximum, asks);
            toBroker(
                    new Connect(ProtocolVersion.MQTT_5, id, true, 0, properties, null, null, null));
            return this;
        }

        public void subscribe(String filter, int qos) {
            sendSubscribe(filter, qos, 0, List.of());
        }

        public void publish(String topic, int qos, int number) {
            publish(topic, qos, number, false, String.valueOf(number));
        }

        public void publish(String topic, int qos, int id, boolean retain, String payload) {
            sendPublish(topic, payload.getBytes(StandardCharsets.UTF_8), qos, id, retain, -1);
        }

        /** At QoS 1, with a Message Expiry Interval in seconds. */
        public void publishExpiring(String topic, int number, long expiry) {
            byte[] payload = String.valueOf(number).getBytes(StandardCharsets.UTF_8);
            sendPublish(topic, payload, 1, number, false, expiry);
        }

        /** A normal end of the connection, with another expiry if it is not negative. */
        public void disconnect(long expiry) {
            toBroker(new Disconnect(ReasonCode.SUCCESS, expiry, Details.NONE, null));
        }

        @Override
        public void send(Packet packet) {
            switch (packet) {
                case Connack connack -> {
                    reason = connack.properties().details().reasonString();
                    received.add(
                            connack.reasonCode().isError()
                                    ? "REFUSED"
                                    : connack.sessionPresent() ? "RESUMED" : "NEW");
                }
                case Suback suback -> {
                    reason = suback.details().reasonString();
                    received.add(name("SUBACK", suback.reasonCodes()));
                }
                case Unsuback unsuback -> received.add(name("UNSUBACK", unsuback.reasonCodes()));
                case Pubrel(var pid, var _, var _) -> received.add("PUBREL " + pid);
                case Puback(var pid, var code, var _) -> received.add(name("PUBACK", pid, code));
                case Pubrec(var pid, var code, var _) -> received.add(name("PUBREC", pid, code));
                case Pubcomp(var pid, var _, var _) -> received.add("PUBCOMP " + pid);
                case Disconnect _ -> received.add("DISCONNECT");
                default -> {}
            }
        }

        private static String name(String packet, List<ReasonCode> codes) {
            return codes.stream().anyMatch(ReasonCode::isError) ? "NO " + packet : packet;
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
            String payload = new String(publish.payload(), StandardCharsets.UTF_8);
            received.add(payload + "/" + qos + "/" + packetId + (dup ? "!" : ""));
        }
    }
}
