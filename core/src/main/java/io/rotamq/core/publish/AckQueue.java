package io.rotamq.core.publish;

import io.rotamq.core.publish.PublishResult.Accepted;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.mqtt.Packet;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Sends a publisher's acknowledgements in publish order [MQTT-4.6.0-2], each once its publish is
 * complete. Owned by the publisher's shard.
 */
public final class AckQueue {
    /** Shared by all queues that have withheld nothing, and never added to. */
    private static final Deque<Withheld> NONE = new ArrayDeque<>(0);

    private final Sender sender;
    private Deque<Withheld> withheld = NONE;

    public AckQueue(Sender sender) {
        this.sender = sender;
    }

    /** Receives the acknowledgements that are due. */
    public interface Sender {
        /** With a {@code failure}, the publish must be refused instead. */
        void send(Packet packet, @Nullable Refused failure);
    }

    private record Withheld(Packet packet, Accepted publish) {}

    /** Whether the acknowledgement of a new publish can be sent at once. */
    public boolean isDue(Accepted publish) {
        return withheld.isEmpty() && publish.backpressures().isEmpty() && publish.isComplete();
    }

    /** True if the acknowledgement is withheld. */
    @SuppressWarnings("ReferenceEquality") // the shared instance
    public boolean acknowledge(Packet packet, Accepted publish) {
        if (isDue(publish)) {
            sender.send(packet, publish.failure());
            return false;
        }
        if (withheld == NONE) {
            withheld = new ArrayDeque<>(0);
        }
        withheld.add(new Withheld(packet, publish));
        return true;
    }

    /** Sends the acknowledgements that have become due; true if none is left. */
    public boolean release() {
        while (!withheld.isEmpty() && withheld.element().publish().isComplete()) {
            Withheld first = withheld.remove();
            sender.send(first.packet(), first.publish().failure());
        }
        return withheld.isEmpty();
    }

    public int size() {
        return withheld.size();
    }
}
