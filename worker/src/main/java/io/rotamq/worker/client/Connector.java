package io.rotamq.worker.client;

import io.rotamq.worker.event.Message;
import io.rotamq.worker.ledger.PacketInfo;
import java.io.IOException;
import java.time.Duration;

/** Opens MQTT 5 connections for a worker, which does its own reconnecting. */
@FunctionalInterface
public interface Connector {
    /** How long an adapter waits for a CONNACK, SUBACK or UNSUBACK. */
    Duration TIMEOUT = Duration.ofSeconds(30);

    /** Connects without Clean Start and returns after the CONNACK. */
    MqttConnection connect(SessionOptions options, Listener listener) throws IOException;

    /** The events of one connection, which may begin before {@link #connect} returns. */
    interface Listener {
        /**
         * Called in order of arrival, never on the thread that is connecting. May block.
         *
         * @param acknowledge sends the PUBACK on this connection, or does nothing once it has ended
         */
        void onMessage(Message message, PacketInfo packet, Runnable acknowledge);

        void onDisconnect(String reason);
    }
}
