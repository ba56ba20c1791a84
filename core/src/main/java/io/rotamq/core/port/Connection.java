package io.rotamq.core.port;

import io.rotamq.core.connection.client.Traffic;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The outbound half of one network connection. Every call is made on the loop of the shard that
 * owns the connection; nothing may be sent after {@link #close()}.
 */
public interface Connection {
    /**
     * Called once, before the CONNACK: from now on packets are encoded for this peer.
     *
     * @param maximumPacketSize in bytes; {@code Long.MAX_VALUE} for none
     * @param topicAliasMaximum how many outbound topic aliases may be used; 0 for none
     * @param problemInformation whether reason strings and user properties are wanted everywhere
     */
    void established(
            ProtocolVersion version,
            long maximumPacketSize,
            int topicAliasMaximum,
            boolean problemInformation);

    /**
     * From now on the properties of each PUBLISH pass through this, after any earlier one. It must
     * neither change its argument nor return more bytes.
     */
    default void rewriteProperties(UnaryOperator<byte[]> rewrite) {}

    /** Encodes a packet other than PUBLISH; flushed once per loop turn. */
    void send(Packet packet);

    /** Sends a successful PUBACK; a transport can do so without allocating. */
    default void sendPuback(int packetId) {
        send(new Puback(packetId, ReasonCode.SUCCESS, Details.NONE));
    }

    /**
     * Whether the delivery stays within the peer's Maximum Packet Size. Pure: the only method that
     * may be called from any shard.
     */
    boolean fits(Publish publish, long messageExpiry, int[] subscriptionIds);

    /** The same for a delivery at that QoS: at QoS 0 the packet has no identifier. */
    default boolean fits(Publish publish, int qos, long messageExpiry, int[] subscriptionIds) {
        boolean fits = fits(publish, messageExpiry, subscriptionIds);
        if (fits || qos > 0 || publish.qos() == 0) {
            return fits;
        }
        Publish downgraded =
                new Publish(
                        publish.topic(),
                        publish.payload(),
                        0,
                        false,
                        false,
                        0,
                        messageExpiry,
                        publish.properties());
        return fits(downgraded, messageExpiry, subscriptionIds);
    }

    /**
     * Encodes a PUBLISH; flushed once per loop turn.
     *
     * @param packetId 0 with QoS 0
     * @param messageExpiry in seconds; -1 for none
     */
    void publish(
            Publish publish,
            int packetId,
            int qos,
            boolean dup,
            boolean retain,
            long messageExpiry,
            int[] subscriptionIds);

    /** False while the outbound buffer is above its bound. */
    boolean isWritable();

    /** Asked while it is not writable: whether a QoS 0 message may be buffered all the same. */
    default boolean absorbsBurst() {
        return false;
    }

    /**
     * The time since a part of an unfinished packet arrived, or since the peer took output that had
     * been waiting for it; {@code Long.MAX_VALUE} if neither has happened.
     */
    default long millisSinceProgress() {
        return Long.MAX_VALUE;
    }

    /** Back-pressure: stops or resumes reading from the peer. */
    void setReading(boolean reading);

    /** The latest value of {@link #setReading}. */
    default boolean isReading() {
        return true;
    }

    /**
     * Before a connection is ended: passes the packets that have arrived to its client, within this
     * call and even while reading is paused.
     */
    default void drainInput() {}

    /** Flushes what was sent, then closes, also when the peer does not read; idempotent. */
    void close();

    /**
     * Moves the network connection to another shard, which accepts it, receives {@code connect} and
     * continues with the bytes after it. This object must not be used afterwards.
     */
    void moveTo(int shard, Connect connect);

    /** Where the peer comes from. */
    ConnectionInfo info();

    /** Whether an MQTT 3 peer is a bridge, which implies No Local and Retain As Published. */
    default boolean isBridge() {
        return false;
    }

    /** Whether it is the broker's own end of a bridge, which is not counted as a connection. */
    default boolean isInternal() {
        return false;
    }

    /** The messages so far. */
    default Traffic traffic() {
        return Traffic.NONE;
    }

    /**
     * Runs those checks of a renewed login that are too slow for the loop.
     *
     * @param then called once, on any thread, with what {@link #login} would return
     */
    default void checkLogin(Connect connect, Consumer<Authenticator.@Nullable Result> then) {
        then.accept(null);
    }

    /** The result of a login that ran off the loop; null if the authenticator is to be asked. */
    default Authenticator.@Nullable Result login() {
        return null;
    }
}
