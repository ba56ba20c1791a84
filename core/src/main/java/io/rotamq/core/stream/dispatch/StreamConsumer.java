package io.rotamq.core.stream.dispatch;

import io.rotamq.core.source.DeliveryListener;
import io.rotamq.core.strategy.KeyFilter;
import io.rotamq.mqtt.Publish;

/** One connection of a client that consumes a durable subscription. */
public interface StreamConsumer {
    String clientId();

    KeyFilter keys();

    /** Whether {@link #claim} is likely to succeed. */
    boolean hasCredit();

    /**
     * Takes a credit, which {@link #deliver} must then use. Always false once the connection has
     * ended.
     */
    boolean claim();

    /** The listener is called on the stream's shard, possibly before this returns. */
    void deliver(Publish publish, DeliveryListener listener);

    void disconnect(String reason);
}
