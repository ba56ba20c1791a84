package io.rotamq.worker.client;

import io.rotamq.worker.event.Message;
import io.rotamq.worker.ledger.PacketInfo;
import io.rotamq.worker.ledger.Subscription;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.jspecify.annotations.Nullable;

/**
 * A Paho client used for one connection. Paho acknowledges by packet id, so on a reused client a
 * late PUBACK could confirm a different message.
 */
final class PahoConnection implements MqttConnection {
    private static final System.Logger LOG = System.getLogger(PahoConnector.class.getName());
    private static final long DISCONNECT_MILLIS = 2000;

    private final MqttAsyncClient client;
    private final IMqttToken connAck;
    private @Nullable IMqttToken lastPublish;
    private boolean closed;

    PahoConnection(
            String uri, String clientId, MqttConnectionOptions options, Connector.Listener listener)
            throws IOException {
        try {
            client = new MqttAsyncClient(uri, clientId, new MemoryPersistence());
        } catch (MqttException e) {
            throw new IOException(e.toString(), e);
        }
        client.setManualAcks(true);
        // One callback for the client: Paho's listeners never match a $share filter.
        client.setCallback(new Callback(listener));
        try {
            connAck = await(() -> client.connect(options));
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    @Override
    public boolean sessionPresent() {
        return connAck.getSessionPresent();
    }

    @Override
    public boolean identifiersAvailable() {
        return connAck.getResponseProperties().isSubscriptionIdentifiersAvailable();
    }

    @Override
    public List<Map.Entry<String, String>> connAckProperties() {
        return userProperties(connAck.getResponseProperties());
    }

    private static List<Map.Entry<String, String>> userProperties(MqttProperties properties) {
        return properties.getUserProperties().stream()
                .map(p -> Map.entry(p.getKey(), p.getValue()))
                .toList();
    }

    @Override
    public int subscribe(Subscription subscription) throws IOException {
        return subscribe(subscription, List.of());
    }

    @Override
    public int subscribe(Subscription subscription, List<Map.Entry<String, String>> userProperties)
            throws IOException {
        MqttSubscription request = new MqttSubscription(subscription.filter(), subscription.qos());
        request.setNoLocal(subscription.noLocal());
        request.setRetainAsPublished(subscription.retainAsPublished());
        request.setRetainHandling(subscription.retainHandling());
        MqttProperties properties = properties(userProperties);
        if (subscription.identifier() != 0) {
            properties.setSubscriptionIdentifier(subscription.identifier());
        }
        MqttSubscription[] requests = {request};
        return await(() -> client.subscribe(requests, null, null, properties)).getReasonCodes()[0];
    }

    @Override
    public void unsubscribe(String filter) throws IOException {
        int code = await(() -> client.unsubscribe(filter)).getReasonCodes()[0];
        if (code >= 0x80) {
            throw new IOException("UNSUBACK with reason code 0x" + Integer.toHexString(code));
        }
    }

    private synchronized void acknowledge(MqttMessage message) {
        try {
            if (!closed) {
                client.messageArrivedComplete(message.getId(), message.getQos());
            }
        } catch (MqttException e) {
            LOG.log(Level.DEBUG, "The connection ended before a PUBACK", e);
        }
    }

    private static MqttProperties properties(List<Map.Entry<String, String>> userProperties) {
        MqttProperties properties = new MqttProperties();
        if (!userProperties.isEmpty()) {
            properties.setUserProperties(
                    userProperties.stream()
                            .map(p -> new UserProperty(p.getKey(), p.getValue()))
                            .toList());
        }
        return properties;
    }

    @Override
    public void publish(String topic, byte[] payload) {
        publish(topic, payload, List.of());
    }

    /** Synchronized also because Paho assigns topic aliases without a lock. */
    @Override
    public synchronized void publish(
            String topic, byte[] payload, List<Map.Entry<String, String>> userProperties) {
        try {
            if (!closed) {
                lastPublish =
                        client.publish(
                                topic,
                                new MqttMessage(payload, 0, false, properties(userProperties)));
            }
        } catch (MqttException e) {
            LOG.log(Level.DEBUG, "The connection ended before a PUBLISH", e);
        }
    }

    @Override
    public void close() {
        IMqttToken queued;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            queued = lastPublish;
        }
        try {
            // Paho sends a DISCONNECT ahead of queued publishes.
            if (queued != null && client.isConnected()) {
                queued.waitForCompletion(DISCONNECT_MILLIS);
            }
        } catch (MqttException e) {
            LOG.log(Level.DEBUG, "The last PUBLISH was not sent", e);
        }
        try {
            // A forced disconnect that sends the packet always takes its whole timeout.
            if (client.isConnected()) {
                client.disconnect(0).waitForCompletion(DISCONNECT_MILLIS);
            }
        } catch (MqttException e) {
            LOG.log(Level.DEBUG, "The DISCONNECT was not sent", e);
        }
        try {
            client.disconnectForcibly(0, 0, false);
            client.close();
        } catch (MqttException e) {
            LOG.log(Level.DEBUG, "Closing the client failed", e);
        }
    }

    private static IMqttToken await(Request request) throws IOException {
        try {
            IMqttToken token = request.send();
            token.waitForCompletion(Connector.TIMEOUT.toMillis());
            return token;
        } catch (MqttException e) {
            throw new IOException(e.toString(), e);
        }
    }

    private interface Request {
        IMqttToken send() throws MqttException;
    }

    private final class Callback implements MqttCallback {
        private final Connector.Listener listener;

        Callback(Connector.Listener listener) {
            this.listener = listener;
        }

        @Override
        public void messageArrived(String topic, MqttMessage message) {
            MqttProperties properties = message.getProperties();

            // Paho 1.2.5 drops the DUP flag: isDuplicate() is always false.
            listener.onMessage(
                    new Message(topic, message.getPayload(), userProperties(properties)),
                    new PacketInfo(
                            message.getId(), false, properties.getSubscriptionIdentifiers(), true),
                    () -> acknowledge(message));
        }

        @Override
        public void disconnected(MqttDisconnectResponse response) {
            listener.onDisconnect(response.toString());
        }

        @Override
        public void mqttErrorOccurred(MqttException error) {
            listener.onDisconnect(error.toString());
        }

        @Override
        public void deliveryComplete(IMqttToken token) {}

        @Override
        public void connectComplete(boolean reconnect, String uri) {}

        @Override
        public void authPacketArrived(int reasonCode, MqttProperties properties) {}
    }
}
