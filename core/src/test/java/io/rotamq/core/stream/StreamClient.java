package io.rotamq.core.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.FakeConnection;
import io.rotamq.core.Node;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ConnectProperties;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Pubrec;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Suback;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An MQTT 5 client of a {@link StreamWorld} that records what it is sent. */
final class StreamClient extends FakeConnection {
    final String id;
    final Node node;
    final List<Seen> seen = new ArrayList<>();
    final List<Seen> unanswered = new ArrayList<>();
    final List<Suback> subacks = new ArrayList<>();

    /** Payloads published, by their answer. */
    final Map<Integer, String> unconfirmed = new HashMap<>();

    final List<String> confirmed = new ArrayList<>();
    final List<String> refused = new ArrayList<>();

    @Nullable Consumer<Seen> observer;

    /** Sends PUBACK on receipt, and answers by a publish. */
    boolean explicit;

    /** As if the broker had stopped reading it. */
    boolean unread;

    /** The deliveries of an explicit client that it has yet to send PUBACK for. */
    final List<Seen> unreceived = new ArrayList<>();

    /** The code and reason of each negative PUBACK. */
    final List<String> refusals = new ArrayList<>();

    boolean connected;

    private final StreamWorld world;
    private @Nullable Function<Seen, Answer> behaviour;
    private int lastId;

    enum Answer {
        ACK,
        REJECT,
        NONE
    }

    /** A delivery whose payload is {@code key:sequence}. */
    record Seen(String payload, int packetId, long time, Publish publish) {
        String key() {
            return payload.substring(0, payload.lastIndexOf(':'));
        }

        int sequence() {
            return Integer.parseInt(payload.substring(payload.lastIndexOf(':') + 1));
        }

        String property(String name) {
            return UserProperties.valueAt(
                    publish.properties(),
                    UserProperties.lastIndexOf(publish.properties(), name.getBytes(UTF_8)));
        }

        int number(String property) {
            return Integer.parseInt(property(property));
        }

        int attempt() {
            return number("attempt");
        }

        int partition() {
            return number("partition");
        }

        int offset() {
            return number("offset");
        }
    }

    StreamClient(StreamWorld world, String id, int shard) {
        super(world.node::shard, shard);
        this.world = world;
        this.id = id;
        this.node = world.node;
    }

    void connect(int window, long expiry) {
        ConnectProperties properties = connectProperties(expiry, window, world.connectProperties);
        toBroker(
                new Connect(
                        ProtocolVersion.MQTT_5, id, expiry == 0, 0, properties, null, null, null));
    }

    void subscribe(String filter, int qos, String... given) {
        String[] properties =
                explicit
                        ? Stream.concat(Stream.of(given), Stream.of("settle", "explicit"))
                                .toArray(String[]::new)
                        : given;
        sendSubscribe(
                filter,
                qos,
                0,
                UserProperties.decode(UserProperties.append(Publish.NO_PROPERTIES, properties)));
    }

    void unsubscribe() {
        unsubscribe(StreamWorld.GROUP);
    }

    void publish(String topic, String payload, int qos, long expiry) {
        publish(topic, payload, qos, expiry, false, Publish.NO_PROPERTIES);
    }

    void publish(
            String topic, String payload, int qos, long expiry, boolean retain, byte[] properties) {
        lastId = lastId % 65_535 + 1;
        if (qos > 0) {
            unconfirmed.put(lastId, payload);
        }
        toBroker(
                new Publish(
                        TopicName.of(topic),
                        payload.getBytes(UTF_8),
                        qos,
                        retain,
                        false,
                        qos == 0 ? 0 : lastId,
                        expiry,
                        properties));
    }

    StreamClient work() {
        return work(_ -> Answer.ACK);
    }

    /** Answers like this from now on. */
    StreamClient work(Function<Seen, Answer> next) {
        behaviour = next;
        world.settle();
        return this;
    }

    boolean answer() {
        Function<Seen, Answer> decide = behaviour;
        boolean any = false;
        while (!isClosed() && !unreceived.isEmpty()) {
            confirmReceipt();
            any = true;
        }
        for (Seen each : List.copyOf(unanswered)) {
            Answer answer = decide == null || isClosed() ? Answer.NONE : decide.apply(each);
            if (answer != Answer.NONE) {
                answer(each, answer == Answer.ACK);
                any = true;
            }
        }
        return any;
    }

    void confirmReceipt() {
        puback(unreceived.removeFirst().packetId());
    }

    void settle(Seen delivery, String payload) {
        publish(delivery.property("rotamq-settle"), payload, 1, -1);
    }

    void answer(Seen delivery, boolean positive) {
        unanswered.remove(delivery);
        if (explicit) {
            settle(delivery, positive ? "done" : "retry");
            return;
        }
        toBroker(
                new Puback(
                        delivery.packetId(),
                        positive ? ReasonCode.SUCCESS : ReasonCode.UNSPECIFIED_ERROR,
                        Details.NONE));
    }

    /** Gives a result in a negative PUBACK. */
    void reject(Seen delivery, String result) {
        reject(delivery, new Details(null, List.of(new UserProperty("rotamq-settle", result))));
    }

    void reject(Seen delivery, Details details) {
        unanswered.remove(delivery);
        toBroker(new Puback(delivery.packetId(), ReasonCode.UNSPECIFIED_ERROR, details));
    }

    void cut() {
        close();
        drop();
    }

    void kill() {
        cut();
        world.settle();
    }

    List<String> payloads() {
        return seen.stream().map(Seen::payload).toList();
    }

    Set<String> keys() {
        return seen.stream().map(Seen::key).collect(Collectors.toSet());
    }

    ReasonCode granted() {
        return subacks.getLast().reasonCodes().getFirst();
    }

    @Override
    public void publish(
            Publish publish,
            int packetId,
            int qos,
            boolean dup,
            boolean retain,
            long expiry,
            int[] identifiers) {
        Seen delivery =
                new Seen(new String(publish.payload(), UTF_8), packetId, world.now, publish);
        if (observer != null) {
            observer.accept(delivery);
        }
        seen.add(delivery);
        if (qos > 0) {
            unanswered.add(delivery);
        }
        if (qos > 0 && explicit) {
            unreceived.add(delivery);
        }
    }

    @Override
    public void send(Packet packet) {
        switch (packet) {
            case Connack connack -> connected = !connack.reasonCode().isError();
            case Suback suback -> subacks.add(suback);
            case Puback(var packetId, var code, var details) -> {
                if (code.isError()) {
                    refusals.add(code + ": " + details.reasonString());
                }
                confirm(packetId, code);
            }
            case Pubrec(var packetId, var code, var _) -> confirm(packetId, code);
            default -> {}
        }
    }

    private void confirm(int packetId, ReasonCode code) {
        (code == ReasonCode.SUCCESS ? confirmed : refused)
                .add(Objects.requireNonNull(unconfirmed.remove(packetId)));
    }

    @Override
    public boolean isReading() {
        return !unread;
    }
}
