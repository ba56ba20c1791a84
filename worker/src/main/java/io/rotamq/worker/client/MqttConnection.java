package io.rotamq.worker.client;

import io.rotamq.worker.ledger.Subscription;
import java.io.IOException;

/** One network connection to a broker. */
public interface MqttConnection extends AutoCloseable {
    boolean sessionPresent();

    /**
     * Whether both the server and the client library let the caller use subscription identifiers.
     */
    boolean identifiersAvailable();

    /** Subscribes and returns the SUBACK reason code, including that of a refusal. */
    int subscribe(Subscription subscription) throws IOException;

    /** Unsubscribes and waits for a successful UNSUBACK. */
    void unsubscribe(String filter) throws IOException;

    /** Disconnects, keeping the session. Unacknowledged messages stay unacknowledged. */
    @Override
    void close();
}
