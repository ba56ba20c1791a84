package io.rotamq.core.cluster.simulation;

import io.rotamq.core.cluster.simulation.Messages.Message;
import io.rotamq.core.cluster.simulation.Messages.Reception;
import io.rotamq.core.cluster.simulation.SimConnection.Arrival;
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
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.SubscribeRequest;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A client that obeys the standard, and what it knows of its session. */
final class Device {
    final String id;
    final long expiry;

    /** Where it connects if it does not move; null for anywhere. */
    final @Nullable Host home;

    /** By subscription identifier. */
    final Map<Integer, Wanted> wanted = new HashMap<>();

    /** Identifiers of subscriptions that the broker confirmed for this session. */
    final Set<Integer> subscribed = new HashSet<>();

    final Deque<Acknowledgement> pending = new ArrayDeque<>();

    /** Rises whenever the broker had no session for it. */
    int generation;

    /** How often it changed its node. */
    int moves;

    /** The registry's revision at its latest SUBACK. */
    long subscribedRevision;

    private final World world;
    private final ClientObserver ledger;
    private @Nullable SimConnection connection;
    private boolean established;

    /** Whether an earlier CONNECT may have begun another session. */
    private boolean doubtful;

    /** A clean start was not answered, and may have its effect at any time. */
    private boolean abandoned;

    /** It left a CONNECT behind, which a node may read only after a fault. */
    private boolean unanswered;

    private boolean clean;
    private @Nullable Host last;
    private int connections;
    private int packetIds;
    private final Map<Integer, Integer> subscribing = new HashMap<>();

    /** Of what it publishes, by packet identifier; what got its PUBREC is null in it. */
    private final Map<Integer, Message> outgoing = new LinkedHashMap<>();

    private final Set<Integer> released = new HashSet<>();

    /** QoS 2 deliveries that are not completed, by packet identifier. */
    private final Map<Integer, Reception> incoming = new HashMap<>();

    /** Deliveries of this session by message and group. */
    private final Map<String, Reception> seen = new HashMap<>();

    /** A subscription that it wants to have. */
    record Wanted(String filter, int qos) {
        boolean isShared() {
            return filter.startsWith("$share/");
        }

        boolean matches(String topic) {
            String plain = isShared() ? filter.substring(filter.indexOf('/', 7) + 1) : filter;
            return plain.endsWith("/#")
                    ? topic.startsWith(plain.substring(0, plain.length() - 1))
                    : plain.equals(topic);
        }
    }

    /** What it has to say of a delivery. */
    record Acknowledgement(SimConnection connection, Packet packet) {}

    Device(World world, ClientObserver ledger, String id, long expiry, @Nullable Host home) {
        this.world = world;
        this.ledger = ledger;
        this.id = id;
        this.expiry = expiry;
        this.home = home;
    }

    boolean isEstablished() {
        return established && connection != null && !connection.isLost() && !connection.isClosed();
    }

    @Nullable SimConnection connection() {
        return connection;
    }

    /** Where it is connected, or was last. */
    @Nullable Host last() {
        return last;
    }

    boolean isSubscribed() {
        return subscribed.size() == wanted.size();
    }

    /** The cluster is quiescent. */
    void settled() {
        abandoned = false;
        doubtful = false;
    }

    /** Whether it may publish, well within the Receive Maximum of the broker. */
    boolean hasQuota() {
        return outgoing.size() + released.size() < 50;
    }

    boolean isIdle() {
        return pending.isEmpty() && outgoing.isEmpty() && subscribing.isEmpty();
    }

    /** Connects, whatever becomes of the connection that it may have. */
    void connect(Host host, boolean cleanly, int receiveMaximum, @Nullable Will will) {
        drop();
        connections++;
        SimConnection made =
                new SimConnection(
                        world, this, host, world.random.nextInt(world.plan.shards()), connections);
        world.connections.add(made);
        connection = made;
        established = false;
        clean = cleanly;
        ConnectProperties properties =
                new ConnectProperties(
                        expiry,
                        receiveMaximum,
                        Long.MAX_VALUE,
                        0,
                        false,
                        true,
                        null,
                        null,
                        List.of());
        if (last != null && last != host) {
            moves++;
        }
        last = host;
        made.toServer.add(
                new Connect(ProtocolVersion.MQTT_5, id, cleanly, 0, properties, will, null, null));
    }

    /** Its connection is gone, as far as it knows; a CONNECT may be on its way all the same. */
    void drop() {
        SimConnection before = connection;
        if (before == null) {
            return;
        }
        if (!established) {
            doubtful |= clean || expiry == 0 || mayLoseSession();
            abandoned |= clean;
            unanswered = true;
        }
        before.drop();
        connection = null;
        established = false;
        pending.clear();
        subscribing.clear();
    }

    private boolean mayLoseSession() {
        return ledger.isFaulty() && expiry == 0;
    }

    void disconnect(long newExpiry) {
        SimConnection before = connection;
        if (before != null && established) {
            before.toServer.add(new Disconnect(ReasonCode.SUCCESS, newExpiry, Details.NONE, null));
            if (newExpiry == 0) {
                doubtful = true;
            }
            established = false;
            before.drop();
            connection = null;
            pending.clear();
            subscribing.clear();
        }
    }

    void publish(Message message) {
        int packetId = message.qos == 0 ? 0 : ++packetIds;
        if (message.qos > 0) {
            outgoing.put(packetId, message);
        }
        send(packet(message, packetId, false));
    }

    private static Publish packet(Message message, int packetId, boolean dup) {
        byte[] payload = message.number < 0 ? new byte[0] : Messages.payload(message);
        return new Publish(
                TopicName.of(message.topic),
                payload,
                message.qos,
                message.retain,
                dup,
                packetId,
                -1,
                Publish.NO_PROPERTIES);
    }

    /** What it published with that packet identifier and is not answered; null for nothing. */
    @Nullable Message outgoing(int packetId) {
        return outgoing.get(packetId);
    }

    private void send(Packet packet) {
        Objects.requireNonNull(connection).toServer.add(packet);
    }

    /** It says one of the things that it put off. */
    void acknowledge() {
        Acknowledgement next = pending.poll();
        if (next != null && next.connection() == connection) {
            send(next.packet());
        }
    }

    /** Reads one packet; false if there is none. */
    boolean read() {
        SimConnection open = connection;
        if (open == null) {
            return false;
        }
        Object next = open.toClient.poll();
        if (next == null) {
            if (open.isAtEnd()) {
                drop();
                return true;
            }
            return false;
        }
        if (next instanceof Arrival arrival) {
            receive(open, arrival);
        } else {
            receive((Packet) next);
        }
        return true;
    }

    private void receive(Packet packet) {
        switch (packet) {
            case Connack connack -> connected(connack);
            case Suback suback -> subscribed(suback);
            case Puback(var packetId, var code, var _) -> {
                Message message = outgoing.remove(packetId);
                if (message != null) {
                    answered(message, code);
                }
            }
            case Pubrec(var packetId, var code, var _) -> received(packetId, code);
            case Pubcomp(var packetId, var _, var _) -> released.remove(packetId);
            case Pubrel(var packetId, var _, var _) -> {
                incoming.remove(packetId);
                send(new Pubcomp(packetId, ReasonCode.SUCCESS, Details.NONE));
            }
            default -> {}
        }
    }

    private void received(int packetId, ReasonCode code) {
        Message message = outgoing.remove(packetId);
        if (message != null) {
            answered(message, code);
        }
        if (!code.isError()) {
            released.add(packetId);
            send(new Pubrel(packetId, ReasonCode.SUCCESS, Details.NONE));
        }
    }

    private static void answered(Message message, ReasonCode code) {
        if (code.isError()) {
            message.refused = true;
        } else {
            message.acknowledged = true;
        }
    }

    private void connected(Connack connack) {
        if (connack.reasonCode().isError()) {
            ledger.refused(this, connack.reasonCode());
            drop();
            return;
        }
        established = true;
        doubtful |= unanswered && mayLoseSession();
        unanswered = false;
        ledger.connected(this, connack.sessionPresent(), clean || doubtful);
        if (!connack.sessionPresent() || doubtful || clean) {
            begins();
        }
        if (!connack.sessionPresent()) {
            incoming.clear();
        }
        // A CONNECT before this one may have its effect yet.
        doubtful = abandoned;
        outgoing.forEach((packetId, message) -> {
            message.repeated |= message.qos == 1;
            send(packet(message, packetId, true));
        });
        released.forEach(packetId -> send(new Pubrel(packetId, ReasonCode.SUCCESS, Details.NONE)));
        for (int identifier : wanted.keySet()) {
            if (!subscribed.contains(identifier)) {
                subscribe(identifier);
            }
        }
    }

    /** Another session, or perhaps another. */
    private void begins() {
        generation++;
        subscribed.clear();
        subscribing.clear();
        outgoing.clear();
        released.clear();
        seen.clear();
    }

    private void subscribe(int identifier) {
        Wanted subscription = Objects.requireNonNull(wanted.get(identifier));
        int packetId = ++packetIds;
        subscribing.put(packetId, identifier);
        SubscribeRequest request =
                new SubscribeRequest(subscription.filter(), subscription.qos(), false, false, 0);
        send(new Subscribe(packetId, identifier, List.of(request), List.of()));
    }

    private void subscribed(Suback suback) {
        Integer identifier = subscribing.remove(suback.packetId());
        if (identifier != null && !suback.reasonCodes().getFirst().isError()) {
            subscribed.add(identifier);
            subscribedRevision = world.revision();
        }
    }

    private void receive(SimConnection open, Arrival arrival) {
        int number = Messages.number(arrival.publish());
        Reception begun = incoming.get(arrival.packetId());
        // A clean start that was not answered may have freed the identifiers of the session before.
        boolean known = begun != null && (begun.number == number || begun.generation == generation);
        if (arrival.qos() == 2 && arrival.dup() && known) {
            acknowledgeLater(open, arrival, begun);
            return;
        }
        String group = group(arrival.ids());
        String key = number + group;
        Reception before = seen.get(key);
        if (before != null && arrival.dup()) {
            acknowledgeLater(open, arrival, before);
            return;
        }
        Reception reception =
                new Reception(number, this, open.host, generation, group, arrival.qos());
        reception.crashed = open.isLost();
        ledger.received(number, arrival, reception, before);
        if (!arrival.retain()) {
            seen.put(key, reception);
        }
        if (arrival.qos() == 2) {
            incoming.put(arrival.packetId(), reception);
        }
        acknowledgeLater(open, arrival, reception);
    }

    private String group(int[] identifiers) {
        for (int identifier : identifiers) {
            Wanted subscription = wanted.get(identifier);
            if (subscription != null && subscription.isShared()) {
                return subscription.filter();
            }
        }
        return "";
    }

    private void acknowledgeLater(
            SimConnection open, Arrival arrival, @Nullable Reception reception) {
        if (arrival.qos() > 0) {
            Packet packet =
                    arrival.qos() == 1
                            ? new Puback(arrival.packetId(), ReasonCode.SUCCESS, Details.NONE)
                            : new Pubrec(arrival.packetId(), ReasonCode.SUCCESS, Details.NONE);
            pending.add(new Acknowledgement(open, packet));
            if (reception != null) {
                open.receptions.put(arrival.packetId(), reception);
            }
        }
    }

    /** The broker has sent CONNACK. */
    void accepted(SimConnection open) {
        if (mayLoseSession() && !open.host.name.equals(world.owner(id))) {
            // A node that is cut off serves the session that it has, until it is fenced.
            abandoned = true;
            doubtful = true;
        }
        ledger.accepted(open);
    }

    /** The broker sends DISCONNECT. */
    void disconnects(SimConnection open, Disconnect packet) {
        ledger.disconnects(open, packet);
    }

    /** The broker sends a message. */
    void sent(SimConnection open, Arrival arrival) {
        ledger.sent(open, arrival, group(arrival.ids()));
    }

    /** The broker gets a packet. */
    void beforeReceive(SimConnection open, Packet packet) {
        ledger.beforeReceive(open, packet);
    }

    /** It has got it. */
    void afterReceive(SimConnection open, Packet packet) {
        ledger.afterReceive(open, packet);
    }

    @Override
    public String toString() {
        return id + " at " + last + (established ? "" : ", not connected");
    }
}
