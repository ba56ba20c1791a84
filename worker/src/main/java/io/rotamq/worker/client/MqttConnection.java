package io.rotamq.worker.client;

import io.rotamq.worker.ledger.Subscription;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** One network connection to a broker. */
public interface MqttConnection extends AutoCloseable {
    boolean sessionPresent();

    /**
     * Whether both the server and the client library let the caller use subscription identifiers.
     */
    boolean identifiersAvailable();

    /** Subscribes and returns the SUBACK reason code, including that of a refusal. */
    int subscribe(Subscription subscription) throws IOException;

    /** Like {@link #subscribe(Subscription)}, with user properties in the SUBSCRIBE. */
    default int subscribe(Subscription subscription, List<Map.Entry<String, String>> userProperties)
            throws IOException {
        if (!userProperties.isEmpty()) {
            throw new IOException("this connector cannot send user properties in SUBSCRIBE");
        }
        return subscribe(subscription);
    }

    /**
     * The user properties of the CONNACK. An adapter that returns any must implement {@link
     * #publish}.
     */
    default List<Map.Entry<String, String>> connAckProperties() {
        return List.of();
    }

    /**
     * Publishes at QoS 0 without blocking, ahead of the DISCONNECT of a later {@link #close}. Does
     * nothing once the connection has ended. Thread-safe.
     */
    default void publish(String topic, byte[] payload) {
        throw new UnsupportedOperationException("this connector cannot publish");
    }

    /**
     * Like {@link #publish(String, byte[])}, with user properties. By default they are left out.
     */
    default void publish(
            String topic, byte[] payload, List<Map.Entry<String, String>> userProperties) {
        publish(topic, payload);
    }

    /** Unsubscribes and waits for a successful UNSUBACK. */
    void unsubscribe(String filter) throws IOException;

    /** Disconnects, keeping the session. Unacknowledged messages stay unacknowledged. */
    @Override
    void close();
}
