package io.rotamq.bridge.remote;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.rotamq.bridge.relay.Relay;
import io.rotamq.bridge.relay.Relay.Blame;
import io.rotamq.bridge.remote.Dialects.Dialect;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.RemoteAddress;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.codec.PacketEncoder;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Packets;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One connection to the remote broker: CONNECT, Keep Alive and DISCONNECT. The packets in between
 * go to its {@link Listener}. On the bridges' thread.
 */
public final class RemoteConnection implements Connection.Listener {

    private static final long HANDSHAKE_MILLIS = 20_000;
    private static final long CLOSE_MILLIS = 1_000;

    /** Beyond one packet. Only answers to a broker that sends without reading can reach it. */
    private static final long MAX_BACKLOG_BYTES = 8 << 20;

    private static final int CHUNK_BYTES = 16 << 10;
    private static final int[] NO_SUBSCRIPTION_IDS = {};
    private static final byte DISCONNECT_WITH_WILL = 0x04;

    /** How far a failed handshake had come. */
    enum Stage {
        UNREACHABLE,
        /** The connection was closed after CONNECT. */
        UNANSWERED,
        VERSION_REFUSED,
        FAILED
    }

    /** Told once how the handshake has ended. */
    interface Handshake {
        void accepted();

        void failed(Stage stage, String cause);
    }

    /** Takes over after CONNACK. */
    interface Listener {
        void received(MqttMessage packet);

        void skipped(Connection.Oversized message);

        void writable();

        /** Not called after {@link #disconnect}. */
        void lost(Blame blame, String cause);
    }

    private final EventLoop loop;
    private final LongSupplier clock;
    private final Dialer.Login login;
    private final Dialer.Target target;
    private final Dialect dialect;
    private final Runnable flush = this::flush;
    private final PacketEncoder encoder;
    private final Liveness liveness;

    /** The messages of this turn that the connection has not been given yet. */
    private @Nullable ByteBuf chunk;

    private @Nullable Connection connection;
    private @Nullable Handshake handshake;
    private @Nullable Listener listener;
    private @Nullable MqttConnAckMessage connAck;
    private @Nullable Future<?> timer;
    private Stage stage = Stage.UNREACHABLE;
    private boolean ended;
    private boolean flushScheduled;
    private boolean reading = true;

    /** When the last PINGREQ of Keep Alive that has been answered was sent. */
    private long readUntil;

    RemoteConnection(
            EventLoop loop,
            LongSupplier clock,
            Dialer.Login login,
            Dialer.Target target,
            Dialect dialect,
            @Nullable RemoteConnection last) {
        this.liveness = new Liveness(clock, last == null ? null : last.liveness);
        this.loop = loop;
        this.clock = clock;
        this.login = login;
        this.target = target;
        this.dialect = dialect;
        this.encoder =
                new PacketEncoder(
                        dialect == Dialect.MQTT_5
                                ? ProtocolVersion.MQTT_5
                                : ProtocolVersion.MQTT_3_1_1,
                        Long.MAX_VALUE,
                        0,
                        false);
    }

    void open(Handshake outcome) {
        handshake = outcome;
        long limit =
                Math.min(HANDSHAKE_MILLIS, login.bridge().flow().ackTimeout().toMillis() + 5_000);
        timer =
                loop.schedule(
                        () -> {
                            stage = Stage.FAILED;
                            fail(Blame.NONE, "no answer within " + limit / 1_000 + " s");
                        },
                        limit,
                        TimeUnit.MILLISECONDS);
        connection =
                Connection.connect(
                        loop,
                        target.endpoint(),
                        target.host(),
                        new Connection.Options(
                                login.maxPacketBytes(),
                                target.address().webSocketPath(),
                                isMqtt5(),
                                dialect == Dialect.MOSQUITTO_BRIDGE),
                        this);
    }

    void listen(Listener next) {
        listener = next;
    }

    public RemoteAddress address() {
        return target.address();
    }

    Dialect dialect() {
        return dialect;
    }

    public boolean isMqtt5() {
        return dialect == Dialect.MQTT_5;
    }

    /** Whether the broker keeps the bridge's own messages from it. */
    boolean hasNoLocal() {
        return dialect != Dialect.MQTT_3_1_1;
    }

    public boolean isSessionPresent() {
        return Objects.requireNonNull(connAck).variableHeader().isSessionPresent();
    }

    /** In seconds; null with MQTT 3, whose brokers do not tell. */
    public @Nullable Long sessionExpiry() {
        BridgeDefinition.Client client = login.bridge().client();
        int asked = client.cleanStart() ? 0 : (int) client.sessionExpiry().toSeconds();
        return isMqtt5()
                ? Integer.toUnsignedLong(granted(MqttProperties.SESSION_EXPIRY_INTERVAL, asked))
                : null;
    }

    /** A numeric property of CONNACK. */
    int granted(int property, int absent) {
        return Packets.property(Objects.requireNonNull(connAck), property, absent);
    }

    @Override
    public void opened() {
        stage = Stage.UNANSWERED;
        loop.execute(() -> send(connect())); // on loopback, it is called within open
    }

    private MqttMessage connect() {
        BridgeDefinition bridge = login.bridge();
        BridgeDefinition.Client client = bridge.client();
        MqttProperties properties = new MqttProperties();
        properties.add(
                new IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, bridge.flow().maxInflight()));
        if (!client.cleanStart()) {
            properties.add(
                    new IntegerProperty(
                            MqttProperties.SESSION_EXPIRY_INTERVAL,
                            (int) client.sessionExpiry().toSeconds()));
        }
        // No Maximum Packet Size: a broker may discard larger messages unseen, even a group's.
        MqttMessageBuilders.ConnectBuilder connect =
                MqttMessageBuilders.connect()
                        .protocolVersion(isMqtt5() ? MqttVersion.MQTT_5 : MqttVersion.MQTT_3_1_1)
                        .clientId(login.clientId())
                        .cleanSession(client.cleanStart())
                        .keepAlive(client.keepAliveSeconds())
                        .properties(properties)
                        .username(target.endpoint().username())
                        .password(target.endpoint().password());
        BridgeDefinition.Notification will = will();
        if (will != null) {
            connect.willFlag(true)
                    .willTopic(will.topic().toString())
                    .willMessage(new byte[] {'0'})
                    .willQoS(MqttQoS.AT_LEAST_ONCE)
                    .willRetain(bridge.flow().outgoingRetain());
        }
        return connect.build();
    }

    /** Null unless the remote broker is told the bridge's state. */
    BridgeDefinition.@Nullable Notification will() {
        BridgeDefinition.Notification notification = login.bridge().notification();
        return notification == null || notification.localOnly() ? null : notification;
    }

    @Override
    public void progressed() {
        liveness.progressed();
    }

    @Override
    public void received(MqttMessage packet) {
        if (ended) {
            return;
        }
        if (listener == null) {
            answered((MqttConnAckMessage) packet);
        } else if (packet.fixedHeader().messageType() == MqttMessageType.DISCONNECT) {
            fail(blame(Packets.reasonCode(packet)), Explanations.ofDisconnect(packet));
        } else if (packet.fixedHeader().messageType() == MqttMessageType.PINGRESP) {
            liveness.answered();
        } else {
            listener.received(packet);
        }
    }

    /**
     * A malformed packet, a protocol error, an error of its own or a timeout may be a message's.
     */
    private static Blame blame(int reasonCode) {
        if ((reasonCode >= 0x81 && reasonCode <= 0x83) || reasonCode == 0x8D) {
            return Blame.POSSIBLE;
        }
        return Relay.isPermanent(reasonCode) ? Blame.CERTAIN : Blame.NONE;
    }

    private void answered(MqttConnAckMessage answer) {
        int code = Packets.reasonCode(answer);
        if (code != 0) {
            stage = code == 0x01 || code == 0x84 ? Stage.VERSION_REFUSED : Stage.FAILED;
            fail(Blame.NONE, Explanations.ofRefusal(answer));
            return;
        }
        connAck = answer;
        cancelTimer();
        int asked = login.bridge().client().keepAliveSeconds();
        int required = granted(MqttProperties.SERVER_KEEP_ALIVE, 0);
        long period = 500L * (required > 0 ? Math.min(required, asked) : asked);
        timer =
                loop.scheduleWithFixedDelay(
                        () -> keepAlive(2 * period), period, period, TimeUnit.MILLISECONDS);
        Objects.requireNonNull(handshake).accepted();
    }

    private void keepAlive(long millis) {
        if (isSilentFor(millis)) {
            fail(Blame.NONE, "the broker has been silent for longer than keep-alive");
        } else {
            long now = clock.getAsLong();
            ping(() -> readUntil = now);
        }
    }

    /** Runs the action once the broker has read all that was sent so far, if it ever does. */
    void ping(Runnable answered) {
        liveness.pinged(answered);
        send(MqttMessage.PINGREQ);
    }

    boolean isSilentFor(long millis) {
        return reading && liveness.isSilentFor(millis);
    }

    /** The broker has read what was sent before this time. */
    long readUntil() {
        return readUntil;
    }

    @Override
    public void skipped(Connection.Oversized message) {
        if (listener != null && !ended) {
            listener.skipped(message);
        }
    }

    @Override
    public void writable() {
        if (listener != null && !ended) {
            listener.writable();
        }
    }

    @Override
    public void closed(String cause) {
        if (cause.startsWith("TLS failed")
                || (stage == Stage.UNREACHABLE && cause.contains("handshake"))) {
            stage = Stage.FAILED;
        }
        String text = Explanations.ofNetwork(cause);
        if (liveness.isDelayedFor(500L * login.bridge().client().keepAliveSeconds())) {
            text += " while a large message was under way; on a slow line, raise keep-alive";
        }
        fail(
                cause.contains("not valid MQTT") ? Blame.NONE : Blame.POSSIBLE,
                listener == null && text.equals(Explanations.CLOSED)
                        ? Explanations.UNANSWERED
                        : text);
    }

    boolean isWritable() {
        return !ended && Objects.requireNonNull(connection).isWritable();
    }

    boolean isOpen() {
        return !ended;
    }

    boolean isReading() {
        return reading;
    }

    void setReading(boolean wanted) {
        if (wanted != reading) {
            reading = wanted;
            liveness.progressed();
            Objects.requireNonNull(connection).setReading(wanted);
        }
    }

    /** The packets of one turn of the event loop share a system call. */
    void send(MqttMessage packet) {
        if (!ended) {
            writeChunk();
            Objects.requireNonNull(connection).write(packet);
            flushSoon();
        }
    }

    /** The messages of one turn also share a buffer. */
    void publish(Publish message) {
        if (ended) {
            return;
        }
        if (chunk == null) {
            chunk = Objects.requireNonNull(connection).buffer(CHUNK_BYTES / 8);
        }
        encoder.publish(
                chunk,
                message,
                message.packetId(),
                message.qos(),
                message.dup(),
                message.retain(),
                message.messageExpiry(),
                NO_SUBSCRIPTION_IDS);
        // A broker may apply its packet limit to a WebSocket frame.
        if (chunk.readableBytes() >= CHUNK_BYTES || address().webSocketPath() != null) {
            writeChunk();
        }
        if (liveness.published(PublishPackets.size(message), message.qos())) {
            ping(() -> {});
        }
        flushSoon();
    }

    private void writeChunk() {
        ByteBuf packets = chunk;
        if (packets != null) {
            chunk = null;
            Objects.requireNonNull(connection).write(packets);
        }
    }

    private void flushSoon() {
        if (!flushScheduled) {
            flushScheduled = true;
            loop.execute(flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        writeChunk();
        Connection open = Objects.requireNonNull(connection);
        open.flush();
        if (open.backlog() > MAX_BACKLOG_BYTES + 2L * login.maxPacketBytes()) {
            fail(Blame.NONE, "the broker sends without reading");
        }
    }

    /** Leaves so that the will, which is the bridge's notification, is published. */
    public void disconnect() {
        if (ended || connection == null) {
            return;
        }
        boolean polite = connAck != null && (isMqtt5() || will() == null);
        if (polite) {
            send(
                    MqttMessageBuilders.disconnect()
                            .reasonCode(will() == null ? 0 : DISCONNECT_WITH_WILL)
                            .build());
        }
        ended = true;
        cancelTimer();
        writeChunk();
        connection.flush();
        // Closing a socket with unread messages resets it, which can lose the last packets.
        connection.setReading(true);
        var _ = loop.schedule(connection::close, polite ? CLOSE_MILLIS : 0, TimeUnit.MILLISECONDS);
    }

    /** Closes at once, and reports why. */
    void fail(Blame blame, String cause) {
        if (ended) {
            return;
        }
        ended = true;
        cancelTimer();
        if (connection != null) {
            connection.close();
        }
        if (listener != null) {
            listener.lost(blame, cause);
        } else {
            Objects.requireNonNull(handshake).failed(stage, cause);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
