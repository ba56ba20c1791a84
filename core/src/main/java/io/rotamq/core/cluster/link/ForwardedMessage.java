package io.rotamq.core.cluster.link;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.mqtt.Publish;

/**
 * A message as it is sent between nodes.
 *
 * @param publish the packet, without DUP flag and packet identifier
 * @param publisher the publisher's client identifier; empty for the broker's own messages
 * @param identity the message's cluster-wide id
 * @param remaining milliseconds until it expires, or {@link #FOREVER}
 */
public record ForwardedMessage(Publish publish, String publisher, long identity, long remaining) {
    public static final long FOREVER = -1;

    private static final byte[] NOTHING = {};

    /** Only what is needed to identify the message and compute its routing key. */
    public static ForwardedMessage withoutPayload(Message message, long now) {
        ForwardedMessage whole = of(message, now);
        Publish publish = whole.publish();
        Publish empty =
                new Publish(
                        publish.topic(),
                        NOTHING,
                        publish.qos(),
                        publish.retain(),
                        false,
                        0,
                        publish.messageExpiry(),
                        publish.properties());
        return new ForwardedMessage(empty, whole.publisher(), whole.identity(), whole.remaining());
    }

    /** Prepares a local message for sending. */
    public static ForwardedMessage of(Message message, long now) {
        Publish publish = message.publish();
        Publish bare =
                publish.packetId() == 0 && !publish.dup()
                        ? publish
                        : new Publish(
                                publish.topic(),
                                publish.payload(),
                                publish.qos(),
                                publish.retain(),
                                false,
                                0,
                                publish.messageExpiry(),
                                publish.properties());
        return new ForwardedMessage(
                bare, message.publisher().clientId(), message.identity(), message.remaining(now));
    }
}
