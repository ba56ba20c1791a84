package io.rotamq.core.link;

import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.Publish;

/**
 * A message on its way between nodes.
 *
 * @param publish without DUP and packet identifier
 * @param publisher client identifier; empty for a broker
 * @param identity tells messages apart, at whatever node one of them came in
 * @param remaining milliseconds that it may still be delivered; {@link #FOREVER}
 */
public record Carried(Publish publish, String publisher, long identity, long remaining) {
    public static final long FOREVER = -1;

    private static final byte[] NOTHING = {};

    /** What says which routing key a message has, and tells it from others. */
    public static Carried withoutPayload(Message message, long now) {
        Carried whole = of(message, now);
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
        return new Carried(empty, whole.publisher(), whole.identity(), whole.remaining());
    }

    /** A message on its way from here. */
    public static Carried of(Message message, long now) {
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
        return new Carried(
                bare, message.publisher().clientId(), message.identity(), message.remaining(now));
    }
}
