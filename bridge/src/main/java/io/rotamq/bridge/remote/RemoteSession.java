package io.rotamq.bridge.remote;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.rotamq.bridge.relay.EchoFilter;
import io.rotamq.bridge.relay.Receiver;
import io.rotamq.bridge.relay.Relay;
import io.rotamq.bridge.relay.Relay.Blame;
import io.rotamq.bridge.remote.AnswerTimer.Verdict;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.TopicMapping;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Packets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An accepted connection to the remote broker: subscribes, receives the inbound messages and is the
 * receiver of the outbound ones. On the bridges' thread.
 */
public final class RemoteSession implements Receiver, RemoteConnection.Listener {

    private static final long MIN_REQUEST_MILLIS = 5_000;
    private static final int MAX_UNACKNOWLEDGED = 65_535;

    /** The bridge. */
    public interface Owner {
        /** Messages can be sent now. */
        void ready();

        /** The mappings that earlier connections have subscribed to. */
        Set<TopicMapping> subscribed();

        void subscribed(Set<TopicMapping> mappings);

        RetainedState retained();

        void received(Publish message, Runnable acknowledge);

        /** A message was too large to read, and the remote broker keeps it. */
        void left(String problem);

        /** The same for one that the remote broker would not keep. */
        void dropped(String problem, int qos);

        void lost(Blame blame, String cause);
    }

    /** This broker's retained messages on the inbound topics, by their remote names. */
    public interface RetainedState {
        /**
         * Whether the remote broker may be asked for its own now.
         *
         * @param compared whether they will be compared with these
         */
        boolean mayReplay(boolean compared);

        List<TopicName> mirroredTopics();

        /** Whether this broker retains the same already. */
        boolean has(Publish message);

        /** The remote broker has no retained message on the topic. */
        void absent(TopicName topic);
    }

    private final RemoteConnection connection;
    private final BridgeDefinition bridge;
    private final Owner owner;
    private final Relay outbound;
    private final EchoFilter echoes;
    private final LongSupplier clock;
    private final RemoteRequests requests;
    private final RetainedRefresh refresh;
    private final AnswerTimer requestTimer;
    private final AnswerTimer messageTimer;
    private final Limits limits;
    private final long maxPacketBytes;

    /** The mappings by which the broker sends back what it gets; empty if it has No Local. */
    private final List<TopicMapping> echoing;

    /** In the order of receipt, which is that of their answers [MQTT-4.6.0-2]. */
    private final Deque<Receipt> receipts = new ArrayDeque<>();

    /** About the latest message that was too large to read, and is not acknowledged. */
    private @Nullable String unread;

    private boolean settled;
    private boolean ready;
    private long requestedAt;

    /**
     * @param refused outlives the connection
     * @param echoes outlives it too, since the remote session does
     */
    public RemoteSession(
            RemoteConnection connection,
            BridgeDefinition bridge,
            RefusedRequests refused,
            Relay outbound,
            EchoFilter echoes,
            LongSupplier clock,
            Owner owner) {
        this.connection = connection;
        this.bridge = bridge;
        this.owner = owner;
        this.outbound = outbound;
        this.echoes = echoes;
        this.clock = clock;
        this.requests =
                new RemoteRequests(
                        connection,
                        bridge.inbound(),
                        owner.subscribed(),
                        refused,
                        clock,
                        new Requester());
        this.refresh =
                new RetainedRefresh(
                        connection, requests, owner.retained(), receipts::isEmpty, clock);
        this.requestTimer = new AnswerTimer(connection, clock);
        this.messageTimer = new AnswerTimer(connection, clock);
        this.limits =
                new Limits(
                        Math.clamp(
                                connection.granted(MqttProperties.RECEIVE_MAXIMUM, 65_535),
                                1,
                                bridge.flow().maxInflight()),
                        Math.clamp(connection.granted(MqttProperties.MAXIMUM_QOS, 1), 0, 1),
                        bridge.flow().outgoingRetain()
                                && connection.granted(MqttProperties.RETAIN_AVAILABLE, 1) != 0);
        this.maxPacketBytes =
                Integer.toUnsignedLong(connection.granted(MqttProperties.MAXIMUM_PACKET_SIZE, -1));
        this.echoing =
                bridge.inbound().stream()
                        .filter(each -> !connection.hasNoLocal() && each.share() == null)
                        .toList();
    }

    /**
     * Messages wait for the answers to these requests, so that a broker which closes the connection
     * over one of them has no message blamed for it.
     */
    public void start() {
        connection.listen(this);
        if (connection.hasNoLocal()) {
            echoes.clear();
        }
        requestedAt = clock.getAsLong();
        requests.start();
    }

    /** Asks for the remote broker's retained messages, once its queue for the bridge is empty. */
    public void refreshRetained() {
        refresh.afterConnect();
    }

    /** The same, some time after one of them was not retained here. */
    public void missedRetained() {
        refresh.afterMiss();
    }

    public RemoteConnection connection() {
        return connection;
    }

    /** What keeps messages from crossing as configured; null if nothing does. */
    public @Nullable String problem() {
        if (limits.maximumQos() == 0
                && bridge.outbound().stream().anyMatch(each -> each.qos() > 0)) {
            return "it takes only QoS 0, so an outage loses messages";
        }
        return unread == null ? requests.problem() : unread;
    }

    /** Applies the timeouts; call periodically. */
    public void tick() {
        if (!connection.isReading()) {
            return; // the answers may be waiting in the socket
        }
        long now = clock.getAsLong();
        long timeout = bridge.flow().ackTimeout().toMillis();
        long requestTimeout = Math.max(timeout, MIN_REQUEST_MILLIS);
        echoes.expire(connection.readUntil());
        Verdict request =
                requests.awaitsAnswer()
                        ? requestTimer.check(requests.pendingSince(), requestTimeout)
                        : Verdict.AWAITED;
        if (request == Verdict.SILENCE || (!ready && connection.isSilentFor(requestTimeout))) {
            connection.fail(
                    Blame.NONE, "the broker accepts the connection, but answers no request");
        } else if (request == Verdict.WITHHELD) {
            requests.abandonPending();
        } else if (outbound.inFlight() > 0
                && messageTimer.check(outbound.oldestSince(), outbound.patience(timeout))
                        != Verdict.AWAITED) {
            outbound.timedOut();
            connection.fail(
                    Blame.NONE, "the broker has not acknowledged a message within ack-timeout");
        } else if (ready) {
            refresh.tick();
            if (now - requestedAt > bridge.flow().maxReconnectDelay().toMillis()) {
                requestedAt = now;
                requests.retry();
            }
        }
    }

    /** Stops or resumes reading, so that TCP slows the remote broker down. */
    public void setReading(boolean reading) {
        if (reading && !connection.isReading()) {
            outbound.restartTimeout();
        }
        connection.setReading(reading);
    }

    @Override
    public void received(MqttMessage packet) {
        MqttMessageType type = packet.fixedHeader().messageType();
        switch (type) {
            case PUBLISH -> receive((MqttPublishMessage) packet);
            case PUBACK -> acknowledged(packet);
            case PUBREL ->
                    connection.send(
                            Packets.acknowledgement(
                                    MqttMessageType.PUBCOMP, Packets.packetId(packet), 0));
            case SUBACK, UNSUBACK -> requests.answered(packet);
            default -> connection.fail(Blame.NONE, "the broker sent an unexpected " + type);
        }
    }

    private void acknowledged(MqttMessage pubAck) {
        int id = Packets.packetId(pubAck);
        int code = Packets.reasonCode(pubAck);
        echoes.acknowledged(id);
        if (RemoteRequests.isRequest(id)) {
            requests.answered(pubAck);
        } else {
            outbound.answered(id, code, code < Packets.FAILURE ? null : Explanations.of(pubAck));
        }
    }

    private void receive(MqttPublishMessage packet) {
        Publish message = PublishPackets.decode(packet);
        if (message == null) {
            connection.fail(Blame.NONE, "the broker sent a message without a valid topic");
            return;
        }
        Runnable acknowledge = receipt(message.qos(), message.packetId());
        boolean replay = refresh.isReplay(message);
        if ((replay && owner.retained().has(message)) || echoes.isEcho(message)) {
            acknowledge.run();
        } else if (connection.isOpen()) {
            boolean outdated = replay && refresh.isOutdated(message);
            owner.received(outdated ? PublishPackets.withoutRetain(message) : message, acknowledge);
        }
    }

    @Override
    public void skipped(Connection.Oversized message) {
        String problem =
                "a message of %s bytes on %s exceeds limits.max-packet-size"
                        .formatted(message.bytes(), Explanations.shortened(message.topic()));
        if (message.qos() == 0 || bridge.client().cleanStart()) {
            owner.dropped(problem, message.qos());
            receipt(message.qos(), message.packetId()).run();
        } else {
            // It gets no receipt, so later messages pass, and each connection is sent it again.
            unread = problem + "; it stays at the remote broker until you raise that limit";
            owner.left(unread);
        }
    }

    private Runnable receipt(int qos, int packetId) {
        if (qos == 0) {
            return () -> {};
        }
        if (receipts.size() == MAX_UNACKNOWLEDGED) {
            connection.fail(
                    Blame.NONE, "the broker sent more messages than there are packet identifiers");
        }
        // A session that another bridge has left may still hold QoS 2 messages.
        Receipt receipt =
                new Receipt(qos == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC, packetId);
        receipts.add(receipt);
        return receipt;
    }

    @Override
    public void writable() {
        outbound.send();
    }

    @Override
    public void lost(Blame blame, String cause) {
        String request = requests.disconnected(cause);
        if (request == null) {
            owner.lost(blame, cause);
        } else {
            owner.lost(Blame.NONE, cause + ", in answer to " + request);
        }
    }

    @Override
    public Limits limits() {
        return limits;
    }

    @Override
    public boolean isWritable() {
        return connection.isWritable() && !requests.isIsolated();
    }

    @Override
    public @Nullable String obstacle(Publish message) {
        long size = PublishPackets.size(message);
        return size <= maxPacketBytes
                ? null
                : "its " + size + " bytes exceed the Maximum Packet Size of " + maxPacketBytes;
    }

    @Override
    public void publish(Publish message) {
        if (!echoing.isEmpty()
                && echoing.stream()
                        .anyMatch(each ->
                                requests.has(each)
                                        && each.remote().filter().matches(message.topic()))) {
            echoes.sent(message, clock.getAsLong());
        }
        refresh.published(message);
        connection.publish(message);
    }

    @Override
    public void confirm(Runnable arrived) {
        connection.ping(arrived);
    }

    /** Joins the requests to this session. */
    private final class Requester implements RemoteRequests.Owner {
        @Override
        public void sendNotification(int packetId) {
            publish(
                    new Publish(
                            Objects.requireNonNull(connection.will()).topic(),
                            new byte[] {'1'},
                            1,
                            limits.retain(),
                            false,
                            packetId,
                            -1,
                            Publish.NO_PROPERTIES));
        }

        @Override
        public void settled(Set<TopicMapping> subscribed) {
            owner.subscribed(subscribed);
            if (!settled) {
                settled = true;
                connection.ping(() -> {
                    ready = true;
                    owner.ready();
                });
            }
        }

        @Override
        public void subscribing(Set<TopicMapping> mappings) {
            owner.subscribed(mappings);
        }
    }

    /** The answer to one inbound message. */
    private final class Receipt implements Runnable {
        private final MqttMessageType type;
        private final int packetId;
        private boolean due;

        Receipt(MqttMessageType type, int packetId) {
            this.type = type;
            this.packetId = packetId;
        }

        @Override
        public void run() {
            due = true;
            while (!receipts.isEmpty() && receipts.getFirst().due) {
                Receipt next = receipts.remove();
                connection.send(Packets.acknowledgement(next.type, next.packetId, 0));
            }
        }
    }
}
