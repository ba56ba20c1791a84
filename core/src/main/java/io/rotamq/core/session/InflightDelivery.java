package io.rotamq.core.session;

import io.rotamq.core.durablegroup.source.DeliveryListener;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.RedeliveryOffer;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.store.MessageRef;
import org.jspecify.annotations.Nullable;

/**
 * A QoS 1 or 2 delivery that the client has not fully acknowledged. It occupies a packet
 * identifier.
 */
final class InflightDelivery {
    /** The progress of the acknowledgement flow. */
    enum Stage {
        /** PUBLISH was sent, or is to be resent on this connection. */
        PUBLISHED,
        /** PUBREC was received, so only PUBREL is ever resent [MQTT-4.3.3-6]. */
        RELEASED
    }

    final Message message;
    final Grant grant;
    final byte qos;
    final int packetId;

    /** Whether it is a retained message for a new subscription. */
    final boolean replayed;

    /** The worker that it was dispatched to; null for a non-shared subscription. */
    final @Nullable Worker worker;

    /** The lock on its routing key, held until the delivery ends; null if there is none. */
    final @Nullable KeyLock keyLock;

    /** Its reference to the stored message; null if the delivery is not stored. */
    final @Nullable MessageRef ref;

    Stage stage = Stage.PUBLISHED;

    /** Whether a PUBLISH was sent, on any connection. */
    boolean sent;

    /** The low bits of the clock at the latest PUBLISH; a long would enlarge the object. */
    int sentAt;

    /** Whether it uses a credit of the current connection, which is returned when it completes. */
    boolean credited = true;

    /** Set while the client is offline and the group may give the message to another worker. */
    @Nullable RedeliveryOffer offer;

    /** Set if the message comes from a group's source, such as a stream. */
    @Nullable DeliveryListener listener;

    /** Links in the order of first sending; maintained by {@link InflightTable}. */
    @Nullable InflightDelivery previous;

    @Nullable InflightDelivery next;

    InflightDelivery(
            QueuedDelivery queued, @Nullable MessageRef ref, int packetId, boolean replayed) {
        this(
                queued.message(),
                queued.grant(),
                queued.worker(),
                queued.keyLock(),
                ref,
                packetId,
                replayed);
    }

    InflightDelivery(
            Message message,
            Grant grant,
            @Nullable Worker worker,
            @Nullable KeyLock keyLock,
            @Nullable MessageRef ref,
            int packetId,
            boolean replayed) {
        this.message = message;
        this.grant = grant;
        this.worker = worker;
        this.keyLock = keyLock;
        this.ref = ref;
        this.qos = (byte) grant.qosOf(message);
        this.packetId = packetId;
        this.replayed = replayed;
    }

    boolean retain() {
        return replayed || grant.retains(message);
    }

    QueuedDelivery asQueued() {
        return new QueuedDelivery(message, grant, worker, keyLock, ref);
    }

    /** Whether it was sent and occupies the window of the current connection. */
    boolean isOnWire() {
        return sent && credited;
    }
}
