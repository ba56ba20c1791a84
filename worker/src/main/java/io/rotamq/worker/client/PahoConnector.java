package io.rotamq.worker.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;

/** Connects through {@code org.eclipse.paho:org.eclipse.paho.mqttv5.client}. */
public final class PahoConnector implements Connector {
    private final String uri;
    private final Consumer<MqttConnectionOptions> configuration;

    private PahoConnector(String uri, Consumer<MqttConnectionOptions> configuration) {
        this.uri = uri;
        this.configuration = configuration;
    }

    /** A broker such as {@code tcp://localhost:1883}, without a login. */
    public static PahoConnector to(String uri) {
        return to(uri, options -> {});
    }

    /** Sets TLS, login and keep-alive on Paho's options, for each connection. */
    public static PahoConnector to(String uri, Consumer<MqttConnectionOptions> configuration) {
        return new PahoConnector(uri, configuration);
    }

    @Override
    public MqttConnection connect(SessionOptions session, Listener listener) throws IOException {
        MqttConnectionOptions options = new MqttConnectionOptions();
        configuration.accept(options);
        options.setAutomaticReconnect(false);
        options.setCleanStart(false);
        options.setSessionExpiryInterval(session.sessionExpiry().toSeconds());
        options.setReceiveMaximum(session.receiveMaximum());
        List<UserProperty> properties =
                new ArrayList<>(Objects.requireNonNullElse(options.getUserProperties(), List.of()));
        var resubscribes = SessionOptions.RESUBSCRIBES;
        properties.add(new UserProperty(resubscribes.getKey(), resubscribes.getValue()));
        options.setUserProperties(properties);
        return new PahoConnection(uri, session.clientId(), options, listener);
    }
}
