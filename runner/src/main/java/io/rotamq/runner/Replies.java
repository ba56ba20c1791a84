package io.rotamq.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.rotamq.runner.handler.Outcome;
import io.rotamq.tools.client.Packets;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers one connection's requests with their jobs' output. Used on the event loop only. */
final class Replies {
    /** More than the fixed parts of a PUBLISH take. */
    private static final int HEADER_BYTES = 32;

    private static final int MAX_ERROR_LENGTH = 300;
    private static final byte[] EMPTY = {};

    private final Publishes publishes;
    private final WorkStatus status;
    private final int maxOutputBytes;
    private final int maxPacketBytes;

    /**
     * Where a publisher wants its reply.
     *
     * @param correlation null if it gave none
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Address(String topic, byte @Nullable [] correlation) {}

    Replies(Publishes publishes, WorkStatus status, int maxOutputBytes, MqttMessage connAck) {
        this.publishes = publishes;
        this.status = status;
        this.maxOutputBytes = maxOutputBytes;
        int limit = Packets.property(connAck, MqttProperties.MAXIMUM_PACKET_SIZE, 0);
        maxPacketBytes = limit > 0 ? limit : Integer.MAX_VALUE;
    }

    /** Replies to a request that has ended for good, and then has it settled. */
    void reply(ReceivedJob delivery, Outcome outcome, Consumer<Outcome> settle) {
        Address to = Objects.requireNonNull(delivery.replyTo);
        int envelope =
                HEADER_BYTES
                        + to.topic().getBytes(UTF_8).length
                        + Objects.requireNonNullElse(to.correlation(), EMPTY).length;
        int room = Math.min(maxOutputBytes, maxPacketBytes - envelope);
        byte[] output =
                outcome instanceof Outcome.Done(byte[] bytes) && bytes != null ? bytes : EMPTY;
        String error =
                switch (outcome) {
                    case Outcome.Dead(String cause) -> cause;
                    case Outcome.Retry retry -> retry.cause();
                    default ->
                            output.length > room
                                    ? "the job is done, but its output exceeds " + room + " bytes"
                                    : null;
                };
        String text = error == null ? null : printable(error);
        if (envelope + (text == null ? 0 : text.getBytes(UTF_8).length) > maxPacketBytes) {
            settle.accept(unsent(delivery, outcome, "it exceeds the broker's Maximum Packet Size"));
            return;
        }
        if (output.length > room) {
            failed(delivery, "the output exceeds " + room + " bytes");
        }
        byte[] payload = text == null ? output : EMPTY;
        if (delivery.packetId == 0) {
            // Nothing limits requests at QoS 0, so a PUBACK could be behind any number of them.
            publishes.sendAtQos0(packet(0, to, payload, text));
            settle.accept(outcome);
            return;
        }
        publishes.send(
                packetId -> packet(packetId, to, payload, text),
                pubAck -> {
                    if (Packets.reasonCode(pubAck) < Packets.FAILURE) {
                        settle.accept(outcome);
                        return;
                    }
                    String advice = AccessRule.toPublish(to.topic()).advice(pubAck);
                    settle.accept(unsent(delivery, outcome, Packets.reason(pubAck) + advice));
                });
    }

    /**
     * A job whose reply is lost is not done. It is retried only if its successors wait at the
     * broker, since those that are here may have begun.
     */
    private Outcome unsent(ReceivedJob delivery, Outcome outcome, String reason) {
        failed(delivery, reason);
        if (!(outcome instanceof Outcome.Done)) {
            return outcome;
        }
        String cause = "cannot reply: " + reason;
        return delivery.isRetriedByBroker() && !delivery.partitionOrdered
                ? new Outcome.Retry(cause, null)
                : new Outcome.Dead(cause);
    }

    private void failed(ReceivedJob delivery, String cause) {
        status.failedReplies.incrementAndGet();
        status.log("cannot reply to " + delivery + ": " + cause);
    }

    /** Brokers close the connection for some characters in a string [MQTT-1.5.4]. */
    static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_ERROR_LENGTH))
                .replaceAll("[\\p{Cc}\\p{Cs}\\p{IsNoncharacter_Code_Point}]", " ");
    }

    private static MqttMessage packet(
            int packetId, Address to, byte[] payload, @Nullable String error) {
        MqttProperties properties = new MqttProperties();
        if (to.correlation() != null) {
            properties.add(new BinaryProperty(MqttProperties.CORRELATION_DATA, to.correlation()));
        }
        if (error != null) {
            properties.add(new UserProperty("error", error));
        }
        return MqttMessageBuilders.publish()
                .messageId(packetId)
                .topicName(to.topic())
                .qos(packetId == 0 ? MqttQoS.AT_MOST_ONCE : MqttQoS.AT_LEAST_ONCE)
                .properties(properties)
                .payload(Unpooled.wrappedBuffer(payload))
                .build();
    }
}
