package io.rotamq.worker.client;

import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * Connects through {@code com.hivemq:hivemq-mqtt-client}. That client assigns subscription
 * identifiers itself and exposes neither them, nor packet ids, nor DUP.
 */
public final class HiveMqConnector implements Connector {
    private static final System.Logger LOG = System.getLogger(HiveMqConnector.class.getName());
    private static final int DEFAULT_KEEP_ALIVE = 60;
    private static final int MAX_KEEP_ALIVE = 65_535;
    private static final int UNLIMITED = 65_535;

    private final UnaryOperator<Mqtt5ClientBuilder> configuration;
    private final int keepAliveSeconds;
    private volatile boolean brokerOverruns;

    private HiveMqConnector(UnaryOperator<Mqtt5ClientBuilder> configuration, int keepAliveSeconds) {
        this.configuration = configuration;
        this.keepAliveSeconds = keepAliveSeconds;
    }

    /** Plain TCP without a login. */
    public static HiveMqConnector to(String host, int port) {
        return of(client -> client.serverHost(host).serverPort(port));
    }

    /** Sets the address, TLS, WebSocket and login on the client's builder, for each connection. */
    public static HiveMqConnector of(UnaryOperator<Mqtt5ClientBuilder> configuration) {
        return new HiveMqConnector(configuration, DEFAULT_KEEP_ALIVE);
    }

    /** A connector with another Keep Alive, in whole seconds. Default: 60 s; zero turns it off. */
    public HiveMqConnector withKeepAlive(Duration keepAlive) {
        if (keepAlive.isNegative()
                || keepAlive.toNanosPart() != 0
                || keepAlive.toSeconds() > MAX_KEEP_ALIVE) {
            throw new IllegalArgumentException(
                    "the keep-alive is 0 to "
                            + MAX_KEEP_ALIVE
                            + " whole seconds, not "
                            + keepAlive);
        }
        return new HiveMqConnector(configuration, (int) keepAlive.toSeconds());
    }

    @Override
    public MqttConnection connect(SessionOptions options, Listener listener) throws IOException {
        Mqtt5ClientBuilder builder =
                configuration
                        .apply(Mqtt5Client.builder())
                        .addDisconnectedListener(context -> noteOverrun(context.getCause()));
        int announced = brokerOverruns ? UNLIMITED : options.receiveMaximum();
        return new HiveMqConnection(
                builder,
                new SessionOptions(options.clientId(), announced, options.sessionExpiry()),
                keepAliveSeconds,
                listener);
    }

    /**
     * Mosquitto 2.0.11 exceeds Receive Maximum under a backlog, and the client disconnects. The
     * resumed session would do the same on every connection.
     */
    private void noteOverrun(Throwable cause) {
        if (cause instanceof Mqtt5DisconnectException disconnect
                && disconnect.getMqttMessage().getReasonCode()
                        == Mqtt5DisconnectReasonCode.RECEIVE_MAXIMUM_EXCEEDED) {
            LOG.log(
                    Level.WARNING,
                    "The broker exceeds Receive Maximum: from now on the client buffers the"
                            + " excess");
            brokerOverruns = true;
        }
    }
}
