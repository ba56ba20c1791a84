package io.rotamq.tools.work;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.channel.EventLoop;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption.RetainedHandlingPolicy;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Packets;
import io.rotamq.tools.work.handler.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One connection from CONNECT to its end: subscribes with explicit settlement or falls back, passes
 * deliveries to the dispatcher, and drains. Used on the event loop only.
 */
final class BrokerSession implements Connection.Listener {
    /** For SUBSCRIBE and UNSUBSCRIBE; settlements use the higher ones. */
    static final int CONTROL_PACKET_ID = 1;

    private static final int HANDSHAKE_SECONDS = 20;
    private static final int NOT_DURABLE = 0x83;
    private static final int SESSION_TAKEN_OVER = 0x8E;

    /** Reason codes of CONNACK and SUBACK with which the broker says "not now". */
    private static final Set<Integer> TEMPORARY = Set.of(0x80, 0x88, 0x89, 0x97, 0x9C, 0x9D, 0x9F);

    /** How a connection ended. */
    enum Kind {
        DRAINED,
        LOST,
        /** Retrying will not help, unless someone changes the broker or the options. */
        REFUSED,
        TAKEN_OVER
    }

    record End(Kind kind, String cause, boolean wasSubscribed) {}

    final CompletableFuture<End> ended = new CompletableFuture<>();

    private final EventLoop loop;
    private final WorkSettings settings;
    private final Dispatcher dispatcher;
    private final WorkStatus status;
    private final Consumer<@Nullable String> onSubscribed;

    /** A resumed session delivers before SUBACK says how to settle. */
    private final List<MqttPublishMessage> early = new ArrayList<>();

    private @Nullable Connection connection;
    private @Nullable Settlements settlements;
    private @Nullable Future<?> timer;

    /** Why jobs are not settled explicitly; null if they are. */
    private @Nullable String fallback;

    private boolean subscribed;
    private boolean flushScheduled;
    private boolean reading = true;
    private int silentPings;
    private int unansweredPings;
    private boolean unsubscribing;
    private boolean finalPingSent;

    /**
     * @param onSubscribed told why the session falls back to PUBACK, or null
     */
    BrokerSession(
            EventLoop loop,
            WorkSettings settings,
            Dispatcher dispatcher,
            WorkStatus status,
            Consumer<@Nullable String> onSubscribed) {
        this.loop = loop;
        this.settings = settings;
        this.dispatcher = dispatcher;
        this.status = status;
        this.onSubscribed = onSubscribed;
    }

    void start(Connection opened, Endpoint endpoint) {
        connection = opened;
        WorkSettings.Client client = settings.client();
        send(
                Packets.connect(
                        endpoint,
                        client.id(),
                        !client.persistent(),
                        client.sessionExpirySeconds(),
                        settings.jobs().window(),
                        client.keepAliveSeconds()));
        loop.schedule(
                () -> {
                    if (!subscribed) {
                        end(Kind.LOST, "no answer within " + HANDSHAKE_SECONDS + " s");
                    }
                },
                HANDSHAKE_SECONDS,
                TimeUnit.SECONDS);
    }

    @Override
    public void received(MqttMessage packet) {
        if (ended.isDone()) {
            return;
        }
        silentPings = 0;
        switch (packet.fixedHeader().messageType()) {
            case CONNACK -> connected(packet);
            case SUBACK -> subscriptionAnswered(packet);
            case PUBLISH -> deliver((MqttPublishMessage) packet);
            case PUBACK -> settlements().answered(packet);
            case UNSUBACK -> unsubscribing = false;
            case PINGRESP -> unansweredPings--;
            case DISCONNECT ->
                    end(
                            Packets.reasonCode(packet) == SESSION_TAKEN_OVER
                                    ? Kind.TAKEN_OVER
                                    : Kind.LOST,
                            reason(packet));
            default -> end(Kind.LOST, "unexpected " + packet.fixedHeader().messageType());
        }
        continueDrain();
    }

    @Override
    public void closed(String cause) {
        boolean wrongPeer =
                !subscribed
                        && (cause.startsWith("TLS failed") && !cause.contains("timed out")
                                || cause.contains("not valid MQTT"));
        end(wrongPeer ? Kind.REFUSED : Kind.LOST, cause);
    }

    /** Stops taking jobs. The connection ends when those that it holds are drained. */
    void drain() {
        if (!subscribed) {
            end(Kind.DRAINED, "stopped");
        } else if (!keepsSubscription()) {
            unsubscribing = true;
            send(Packets.unsubscribe(CONTROL_PACKET_ID, settings.filter()));
        }
        continueDrain();
    }

    /**
     * The answer to a last PINGREQ shows that the broker has read all PUBACKs and sent all jobs.
     */
    void continueDrain() {
        if (!status.draining || !subscribed || ended.isDone()) {
            return;
        }
        if (unsubscribing || !dispatcher.isDrained() || !settlements().isConfirmed()) {
            finalPingSent = false;
        } else if (!finalPingSent) {
            finalPingSent = true;
            ping();
        } else if (unansweredPings == 0) {
            disconnect();
        }
    }

    /** Leaves normally, so that the broker returns the remaining jobs without blaming them. */
    void disconnect() {
        if (settlements != null && !ended.isDone()) {
            send(MqttMessageBuilders.disconnect().reasonCode((byte) 0).build());
        }
        end(Kind.DRAINED, "stopped");
    }

    /** The packet's reason code, and its reason string if it has one. */
    static String reason(MqttMessage packet) {
        String text = Packets.text(packet, MqttProperties.REASON_STRING);
        return Packets.describeReason(packet) + (text == null ? "" : ": " + text);
    }

    /** A plain group's backlog ends with its last subscription, so a lasting session keeps it. */
    private boolean keepsSubscription() {
        return fallback != null && settings.client().persistent();
    }

    private void connected(MqttMessage connAck) {
        if (Packets.reasonCode(connAck) != 0) {
            refused(connAck);
            return;
        }
        settlements =
                new Settlements(
                        loop,
                        this::send,
                        dispatcher,
                        status,
                        Packets.property(connAck, MqttProperties.RECEIVE_MAXIMUM, 65_535));
        int keepAlive = Packets.property(connAck, MqttProperties.SERVER_KEEP_ALIVE, 0);
        long period = 500L * (keepAlive > 0 ? keepAlive : settings.client().keepAliveSeconds());
        timer = loop.scheduleWithFixedDelay(this::keepAlive, period, period, MILLISECONDS);
        if (!settings.isShared()) {
            fallback =
                    "the filter does not start with $share/ (did the shell expand it?), so every"
                            + " runner gets every message";
        } else if (!"explicit"
                .equals(Packets.userProperties(connAck).get(Delivery.SETTLE_PROPERTY))) {
            fallback = "the broker does not offer it";
        }
        subscribe();
    }

    private void subscribe() {
        MqttProperties properties = new MqttProperties();
        if (fallback == null) {
            properties.add(new UserProperty("settle", "explicit"));
        }
        settings.client()
                .keyFilters()
                .forEach(glob -> properties.add(new UserProperty("key-filter", glob)));
        // A retained message would run again after every reconnect.
        MqttSubscriptionOption option =
                new MqttSubscriptionOption(
                        MqttQoS.AT_LEAST_ONCE,
                        false,
                        false,
                        RetainedHandlingPolicy.DONT_SEND_AT_SUBSCRIBE);
        send(
                MqttMessageBuilders.subscribe()
                        .messageId(CONTROL_PACKET_ID)
                        .addSubscription(settings.filter(), option)
                        .properties(properties)
                        .build());
    }

    private void subscriptionAnswered(MqttMessage subAck) {
        int code = Packets.reasonCode(subAck);
        if (code == NOT_DURABLE && fallback == null) {
            fallback =
                    Objects.requireNonNullElse(
                            Packets.text(subAck, MqttProperties.REASON_STRING),
                            "the group is not durable");
            subscribe();
        } else if (code >= Packets.FAILURE) {
            refused(subAck);
        } else if (code == 0) {
            end(Kind.REFUSED, "the broker grants only QoS 0, at which a failure loses jobs");
        } else {
            subscribed = true;
            status.subscribed = true;
            status.explicit = fallback == null;
            onSubscribed.accept(fallback);
            early.forEach(this::deliver);
            early.clear();
        }
    }

    private void refused(MqttMessage packet) {
        end(
                TEMPORARY.contains(Packets.reasonCode(packet)) ? Kind.LOST : Kind.REFUSED,
                reason(packet));
    }

    private void deliver(MqttPublishMessage publish) {
        if (!subscribed) {
            early.add(publish);
        } else if (!status.draining || !keepsSubscription() || Packets.packetId(publish) == 0) {
            Delivery delivery =
                    new Delivery(
                            publish, fallback == null, settings.jobs().order(), this::jobEnded);
            settlements().received(delivery);
            dispatcher.submit(delivery);
            limitReading();
        }
    }

    private void jobEnded(Delivery delivery, Outcome outcome) {
        if (!ended.isDone()) {
            settlements().settle(delivery, outcome);
            limitReading();
        }
    }

    /** Receive Maximum does not limit messages that were published at QoS 0. */
    private void limitReading() {
        boolean room = fallback == null || settlements().unsettled() <= settings.jobs().window();
        if (room != reading && connection != null) {
            reading = room;
            connection.setReading(room);
        }
    }

    private void keepAlive() {
        if (reading && silentPings++ == 2) {
            end(Kind.LOST, "no answer to PINGREQ");
        } else {
            ping();
        }
    }

    private void ping() {
        unansweredPings++;
        send(MqttMessage.PINGREQ);
    }

    /** The packets of one turn of the event loop share a system call. */
    private void send(MqttMessage packet) {
        Connection open = Objects.requireNonNull(connection);
        open.write(packet);
        if (!flushScheduled) {
            flushScheduled = true;
            loop.execute(
                    () -> {
                        flushScheduled = false;
                        open.flush();
                    });
        }
    }

    private Settlements settlements() {
        return Objects.requireNonNull(settlements, "a packet came before CONNACK");
    }

    private void end(Kind kind, String cause) {
        if (ended.isDone()) {
            return;
        }
        status.subscribed = false;
        if (timer != null) {
            timer.cancel(false);
        }
        if (settlements != null) {
            // Jobs that the broker may have dropped with the session run on: a repeat beats a loss.
            dispatcher.abandon(
                    settlements.close().stream()
                            .filter(
                                    each ->
                                            each.settleTopic != null
                                                    || each.packetId != 0
                                                            && settings.client().persistent())
                            .toList());
        }
        if (connection != null) {
            connection.flush();
            connection.close();
        }
        ended.complete(new End(kind, cause, subscribed));
    }
}
