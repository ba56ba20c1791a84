package io.rotamq.core;

import io.rotamq.mqtt.Connack;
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
import io.rotamq.mqtt.Suback;
import io.rotamq.mqtt.Unsuback;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.Will;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client of a node in a {@link ClusterWorld}: acknowledges what it gets at once, unless a test
 * wants it to be stuck. It notes the payloads that arrive, repeats with {@code !}.
 */
public final class ClusterClient extends RecordingConnection {
    /** The QoS of each message, and the subscription identifiers. */
    public final List<String> terms = new ArrayList<>();

    /** Packets of the broker besides PUBLISH. */
    public final List<String> answers = new ArrayList<>();

    /** Null while it waits for one. */
    public @Nullable Connack connack;

    /** Whether it answers PUBREC and PUBREL. */
    public boolean completing = true;

    public @Nullable String username;

    private final Node node;
    private final String id;
    private final Deque<Received> unacknowledged = new ArrayDeque<>();
    private boolean stuck;
    private int nextId;

    private record Received(String payload, int packetId, int qos) {}

    public ClusterClient(Node node, int shard, String id) {
        super(node::shard, shard);
        this.node = node;
        this.id = id;
    }

    public ClusterClient connect(int receiveMaximum, long expiry) {
        return connect(receiveMaximum, expiry, false, null);
    }

    public ClusterClient connect(
            int receiveMaximum, long expiry, boolean clean, @Nullable Will will) {
        ConnectProperties properties = connectProperties(expiry, receiveMaximum, List.of());
        toBroker(
                new Connect(
                        ProtocolVersion.MQTT_5, id, clean, 0, properties, will, username, null));
        return this;
    }

    public ClusterClient subscribe(String filter, int qos) {
        return subscribe(filter, qos, 0);
    }

    public ClusterClient subscribe(String filter, int qos, int identifier) {
        sendSubscribe(filter, qos, identifier, List.of());
        return this;
    }

    /** With user properties, as names and values in turn. */
    public ClusterClient ask(String filter, String... properties) {
        List<UserProperty> pairs = new ArrayList<>();
        for (int i = 0; i < properties.length; i += 2) {
            pairs.add(new UserProperty(properties[i], properties[i + 1]));
        }
        sendSubscribe(filter, 1, 0, pairs);
        return this;
    }

    public void publish(String topic, int qos, String payload) {
        publish(topic, qos, payload, false, -1);
    }

    /** Publishes it as the retained message of the topic. */
    public void retain(String topic, int qos, String payload) {
        publish(topic, qos, payload, true, -1);
    }

    /** Publishes with a message expiry in seconds; -1 for none. */
    public void publish(String topic, int qos, String payload, boolean retain, long expiry) {
        nextId = nextId % 65_535 + 1;
        sendPublish(topic, payload.getBytes(StandardCharsets.UTF_8), qos, nextId, retain, expiry);
    }

    /** From now on it acknowledges nothing. */
    public ClusterClient stuck() {
        stuck = true;
        return this;
    }

    /** It acknowledges what it has not, and again all at once. */
    public void unstuck() {
        stuck = false;
        while (!unacknowledged.isEmpty()) {
            answer(unacknowledged.remove(), ReasonCode.SUCCESS);
        }
    }

    /** It acknowledges the oldest of what it has not. */
    public void acknowledgeOne() {
        answer(unacknowledged.remove(), ReasonCode.SUCCESS);
    }

    /** Payloads of what it has not acknowledged. */
    public List<String> unacknowledged() {
        return unacknowledged.stream().map(Received::payload).toList();
    }

    /** What the broker answered since this was asked for last. */
    public List<String> answers() {
        List<String> all = List.copyOf(answers);
        answers.clear();
        return all;
    }

    @Override
    public void send(Packet packet) {
        switch (packet) {
            case Puback(var pid, var code, var _) -> answers.add(name("PUBACK", pid, code));
            case Pubrec(var pid, var code, var _) -> {
                answers.add(name("PUBREC", pid, code));
                complete(new Pubrel(pid, ReasonCode.SUCCESS, Details.NONE));
            }
            case Pubrel(var pid, var _, var _) -> release(pid);
            case Suback suback -> answers.add("SUBACK " + suback.reasonCodes().getFirst().code());
            case Connack answer -> connack = answer;
            case Unsuback _ -> answers.add("UNSUBACK");
            default -> {}
        }
    }

    /** A stuck client has resends, and no real one answers while the broker prepares those. */
    private void release(int packetId) {
        Packet pubcomp = new Pubcomp(packetId, ReasonCode.SUCCESS, Details.NONE);
        if (stuck) {
            node.shard(shard()).execute(() -> complete(pubcomp));
        } else {
            complete(pubcomp);
        }
    }

    private void complete(Packet packet) {
        if (completing) {
            toBroker(packet);
        }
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
        received.add(new String(publish.payload(), StandardCharsets.UTF_8) + (dup ? "!" : ""));
        terms.add(qos + Arrays.toString(subscriptionIds));
        if (qos == 0) {
            return;
        }
        Received delivery = new Received(received.getLast(), packetId, qos);
        if (stuck) {
            unacknowledged.add(delivery);
        } else {
            node.shard(shard()).execute(() -> answer(delivery, ReasonCode.SUCCESS));
        }
    }

    private int shard() {
        for (int i = 0; i < node.shards(); i++) {
            if (node.shard(i).lifecycle().find(id) != null) {
                return i;
            }
        }
        return 0;
    }

    /** Answers the oldest unacknowledged delivery with an error code. */
    public void rejectOne() {
        answer(unacknowledged.remove(), ReasonCode.UNSPECIFIED_ERROR);
    }

    /** Ends the oldest job with a result such as {@code retry 4h}. */
    public void rejectOne(String result) {
        Details details = new Details(null, List.of(new UserProperty("rotamq-settle", result)));
        toBroker(
                new Puback(
                        unacknowledged.remove().packetId(), ReasonCode.UNSPECIFIED_ERROR, details));
    }

    private void answer(Received delivery, ReasonCode code) {
        toBroker(
                delivery.qos() == 1
                        ? new Puback(delivery.packetId(), code, Details.NONE)
                        : new Pubrec(delivery.packetId(), code, Details.NONE));
    }
}
