package io.rotamq.bridge.relay;

import io.rotamq.mqtt.Publish;
import org.jspecify.annotations.Nullable;

/** A connected broker, as the destination of a {@link Relay}. */
public interface Receiver {

    /** What a broker has said in CONNACK, or the bridge's own lower limits. */
    record Limits(int window, int maximumQos, boolean retain) {}

    Limits limits();

    /** False while nothing more should be sent; the relay's owner then calls {@link Relay#send}. */
    boolean isWritable();

    /** Why this broker can never take the message; null if it may. */
    default @Nullable String obstacle(Publish message) {
        return null;
    }

    /** Whether the reason code of a PUBACK says that repeating the message cannot help. */
    default boolean isFinal(int reasonCode) {
        return Relay.isPermanent(reasonCode);
    }

    void publish(Publish message);

    /** Runs the action once the broker has read all that was sent so far, if it ever does. */
    void confirm(Runnable arrived);
}
