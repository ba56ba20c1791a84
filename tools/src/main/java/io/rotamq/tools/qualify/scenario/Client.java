package io.rotamq.tools.qualify.scenario;

import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.rotamq.tools.client.Packets;
import io.rotamq.worker.ledger.LedgerEntry;
import io.rotamq.worker.ledger.PacketInfo;
import io.rotamq.worker.ledger.Subscription;
import io.rotamq.worker.ledger.SubscriptionLedger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One MQTT session of a check, over one connection after another. Requests wait for their reply and
 * end the check if it is a refusal. By default every delivery is completed at once.
 */
public final class Client {
    private final Scenario scenario;
    private final String name;
    private final String clientId;
    private final Set<String> filters = new LinkedHashSet<>();
    private final Deque<ReceivedPublish> unanswered = new ArrayDeque<>();
    private final Map<ReceivedPublish, Integer> answers = new HashMap<>();
    private final SubscriptionLedger ledger = new SubscriptionLedger();
    private Consumer<ReceivedPublish> handler = ReceivedPublish::complete;
    private int sessionExpiry;
    private int receiveMaximum = 100;
    private boolean sessionStored;
    private int connectionNumber;
    private int packetId;
    private @Nullable ClientConnection connection;

    Client(Scenario scenario, String name, String clientId) {
        this.scenario = scenario;
        this.name = name;
        this.clientId = clientId;
    }

    /** Asks for a session that outlives its connection; call before {@link #connect}. */
    public Client persistent() {
        sessionExpiry = scenario.settings.expirySeconds();
        return this;
    }

    /** Sets the Receive Maximum; call before {@link #connect}. */
    public Client receiveMaximum(int deliveries) {
        receiveMaximum = deliveries;
        return this;
    }

    /** Replaces the handler of further deliveries. */
    public Client onDelivery(Consumer<ReceivedPublish> handler) {
        this.handler = handler;
        return this;
    }

    /** Leaves further deliveries unacknowledged. */
    public Client holding() {
        return onDelivery(_ -> {});
    }

    /** Connects with Clean Start. */
    public Client connect() {
        MqttMessage connack = open(true);
        if (sessionExpiry > 0
                && Packets.property(connack, MqttProperties.SESSION_EXPIRY_INTERVAL, sessionExpiry)
                        == 0) {
            throw CheckEndedException.notOffered("persistent sessions");
        }
        return this;
    }

    /** Connects and joins the check's share group, requiring that this QoS is granted. */
    public Client join(int qos) {
        connect().subscribe(scenario.sharedFilter(), qos, 0);
        return this;
    }

    /** Reconnects to the persistent session. */
    public void resume() {
        scenario.note(this, "reconnects");
        if (!open(false).variableHeader().isSessionPresent()) {
            throw CheckEndedException.violates(
                    "MQTT-3.1.2-23",
                    name + "'s session was gone before its expiry interval had passed.");
        }
    }

    /** Closes the socket without DISCONNECT, as a killed process does. */
    public void kill() {
        // The round trip makes sure that the broker has read the acknowledgements sent so far.
        connection().request(MqttMessage.PINGREQ, MqttMessageType.PINGRESP);
        scenario.note(
                this,
                sessionStored ? "is killed; its session remains" : "is killed; its session ends");
        connection().abort();
    }

    /** Subscribes, requiring that this QoS is granted. An identifier of 0 means none. */
    public Client subscribe(String filter, int qos, int identifier) {
        scenario.requireFeatures(filter, qos, identifier);
        scenario.note(
                this,
                "subscribes to "
                        + scenario.abbreviate(filter)
                        + (identifier == 0 ? "" : " with id " + identifier));
        LedgerEntry pending =
                ledger.subscribing(new Subscription(filter, identifier, qos, false, false, 0));
        MqttMessage suback =
                connection()
                        .request(
                                Packets.subscribe(++packetId, filter, qos, identifier),
                                MqttMessageType.SUBACK);
        int granted = Packets.reasonCode(suback);
        ledger.subscribed(pending, granted);
        switch (granted) {
            case 0x9E -> throw CheckEndedException.notOffered("shared subscriptions");
            case 0xA1 -> throw CheckEndedException.notOffered("Subscription Identifiers");
            case 0xA2 -> throw CheckEndedException.notOffered("wildcard subscriptions");
            default -> requireSuccess(suback, "the subscription to " + filter);
        }
        filters.add(filter);
        scenario.subscriptionsChanged();
        if (granted < qos) {
            throw CheckEndedException.notOffered("QoS " + qos + " on this subscription");
        }
        if (granted > qos) {
            throw CheckEndedException.violates(
                    "§3.8.3.1",
                    "%s asked for QoS %d at most and was granted QoS %d."
                            .formatted(name, qos, granted));
        }
        return this;
    }

    /** Removes a subscription. */
    public void unsubscribe(String filter) {
        scenario.note(this, "unsubscribes from " + scenario.abbreviate(filter));
        requireSuccess(
                connection()
                        .request(Packets.unsubscribe(++packetId, filter), MqttMessageType.UNSUBACK),
                "unsubscribing from " + filter);
        filters.remove(filter);
        ledger.unsubscribed(filter);
        scenario.subscriptionsChanged();
    }

    /** All deliveries to this client, in order of arrival. */
    public List<ReceivedPublish> deliveries() {
        return scenario.deliveries().stream()
                .filter(delivery -> delivery.client() == this)
                .toList();
    }

    /** The deliveries of one record to this client, in order of arrival. */
    public List<ReceivedPublish> copies(EventId event) {
        return deliveries().stream().filter(delivery -> delivery.event().equals(event)).toList();
    }

    @Override
    public String toString() {
        return name;
    }

    int connectionNumber() {
        return connectionNumber;
    }

    void publish(String topic, String payload, int qos, boolean retain) {
        int expiry = retain ? scenario.settings.expirySeconds() : 0;
        MqttMessage publish = Packets.publish(++packetId, topic, payload, qos, retain, expiry);
        requireSuccess(connection().request(publish, answerType(qos)), "the publish to " + topic);
        if (qos == 2) {
            connection()
                    .request(
                            Packets.acknowledgement(MqttMessageType.PUBREL, packetId, 0),
                            MqttMessageType.PUBCOMP);
        }
    }

    /** Answers in order of arrival [MQTT-4.6.0-2], [MQTT-4.6.0-3]. */
    void answer(ReceivedPublish delivery, int reasonCode) {
        answers.put(delivery, reasonCode);
        Integer code;
        while ((code = answers.remove(unanswered.peek())) != null) {
            ReceivedPublish next = unanswered.remove();
            connection()
                    .send(Packets.acknowledgement(answerType(next.qos()), next.packetId(), code));
            next.answered();
        }
    }

    /** Removes the subscriptions and the session from the broker. */
    void endSession() {
        ClientConnection last = connection;
        if (last != null && last.isOpen()) {
            // Some brokers keep a share group's queue unless its members unsubscribe.
            filters.forEach(filter ->
                    last.request(
                            Packets.unsubscribe(++packetId, filter), MqttMessageType.UNSUBACK));
            last.disconnect();
        }
        if (sessionStored) {
            sessionExpiry = 0;
            open(true);
            connection().disconnect();
        }
    }

    MqttConnAckMessage open(boolean cleanStart) {
        unanswered.clear();
        connection = new ClientConnection(scenario, name, ++connectionNumber, this::received);
        sessionStored = sessionExpiry > 0;
        MqttMessage connect =
                Packets.connect(
                        scenario.settings.endpoint(),
                        clientId,
                        cleanStart,
                        sessionExpiry,
                        receiveMaximum);
        MqttConnAckMessage connack =
                (MqttConnAckMessage) connection().request(connect, MqttMessageType.CONNACK);
        if (Packets.reasonCode(connack) != 0) {
            connection().abort();
            throw refused(connack, "the connection");
        }
        int keepAlive =
                Packets.property(
                        connack, MqttProperties.SERVER_KEEP_ALIVE, Packets.KEEP_ALIVE_SECONDS);
        if (keepAlive > 0) {
            connection().pingEvery(Duration.ofSeconds(keepAlive).dividedBy(2));
        }
        ledger.connected(
                connack.variableHeader().isSessionPresent(),
                scenario.capabilities().subscriptionIdentifiers());
        return connack;
    }

    private void received(MqttPublishMessage publish, long micros) {
        if (scenario.isCleaningUp()) {
            return;
        }
        EventId event =
                EventId.parse(publish.payload().toString(StandardCharsets.UTF_8))
                        .orElseThrow(() ->
                                CheckEndedException.notRun(
                                        name
                                                + " received a message that this run did"
                                                + " not publish; see the packet log"));
        ReceivedPublish delivery = new ReceivedPublish(this, event, publish, scenario.loop, micros);
        PacketInfo info =
                new PacketInfo(delivery.packetId(), delivery.dup(), delivery.identifiers());
        delivery.classified(
                ledger.received(event.toString(), publish.variableHeader().topicName(), info)
                        .copy());
        scenario.add(delivery);
        if (delivery.qos() > 0) {
            unanswered.add(delivery);
            checkFlow(delivery);
        }
        handler.accept(delivery);
    }

    /** The rules that hold for every QoS 1 and QoS 2 delivery, in whichever check. */
    private void checkFlow(ReceivedPublish delivery) {
        EventId event = delivery.event();
        if (copies(event).stream()
                .anyMatch(earlier ->
                        earlier != delivery
                                && delivery.dup()
                                && earlier.connection() == connectionNumber
                                && earlier.packetId() == delivery.packetId())) {
            throw CheckEndedException.violates(
                    "MQTT-4.4.0-1",
                    "%s was resent to %s on a live connection.".formatted(event, name));
        }
        if (unanswered.size() > receiveMaximum) {
            throw CheckEndedException.violates(
                    "MQTT-3.3.4-9",
                    "%s had %d unacknowledged deliveries with Receive Maximum %d."
                            .formatted(name, unanswered.size(), receiveMaximum));
        }
    }

    private ClientConnection connection() {
        return Objects.requireNonNull(connection, "not connected");
    }

    private static MqttMessageType answerType(int qos) {
        return qos == 2 ? MqttMessageType.PUBREC : MqttMessageType.PUBACK;
    }

    private void requireSuccess(MqttMessage reply, String request) {
        if (Packets.reasonCode(reply) >= Packets.FAILURE) {
            throw refused(reply, request);
        }
    }

    private CheckEndedException refused(MqttMessage reply, String request) {
        return CheckEndedException.notRun(
                "%s: the broker refused %s with %s"
                        .formatted(name, request, Packets.describeReason(reply)));
    }
}
