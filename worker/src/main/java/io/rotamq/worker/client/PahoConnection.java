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

/**
 * A Paho client used for one connection. Paho acknowledges by packet id, so on a reused client a
 * late PUBACK could confirm a different message.
 */
final class PahoConnection implements MqttConnection {
    private static final System.Logger LOG = System.getLogger(PahoConnector.class.getName());
    private static final long DISCONNECT_MILLIS = 2000;

    private final MqttAsyncClient client;
    private final IMqttToken connAck;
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
    public int subscribe(Subscription subscription) throws IOException {
        MqttSubscription request = new MqttSubscription(subscription.filter(), subscription.qos());
        request.setNoLocal(subscription.noLocal());
        request.setRetainAsPublished(subscription.retainAsPublished());
        request.setRetainHandling(subscription.retainHandling());
        MqttProperties properties = new MqttProperties();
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

    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        try {
            client.disconnectForcibly(0, DISCONNECT_MILLIS, client.isConnected());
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
            List<Map.Entry<String, String>> userProperties =
                    properties.getUserProperties().stream()
                            .map(p -> Map.entry(p.getKey(), p.getValue()))
                            .toList();
            // Paho 1.2.5 drops the DUP flag: isDuplicate() is always false.
            listener.onMessage(
                    new Message(topic, message.getPayload(), userProperties),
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
