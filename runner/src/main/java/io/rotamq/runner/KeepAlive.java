package io.rotamq.runner;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.rotamq.tools.client.Packets;
import io.rotamq.tools.client.SlowLine;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;

/**
 * Decides when the broker of one connection has been silent for too long. Bytes that move count as
 * life. Those that the socket has taken move unseen, so an answer may be as late as a slow line
 * needs for what precedes its request. Used on the event loop only.
 */
final class KeepAlive {
    /** For each unanswered PINGREQ or PUBLISH, the payload bytes since the one before it. */
    private final Queue<Long> unanswered = new ArrayDeque<>();

    private long bytesSinceRequest;
    private int unansweredPings;
    private int silentPeriods;

    void sent(MqttMessage packet) {
        boolean expectsAnswer = packet.fixedHeader().messageType() == MqttMessageType.PINGREQ;
        unansweredPings += expectsAnswer ? 1 : 0;
        if (packet instanceof MqttPublishMessage publish) {
            bytesSinceRequest += publish.payload().readableBytes();
            expectsAnswer = Packets.packetId(publish) != 0;
        }
        if (expectsAnswer) {
            unanswered.add(bytesSinceRequest);
            bytesSinceRequest = 0;
        }
    }

    void received(MqttMessage packet) {
        MqttMessageType type = packet.fixedHeader().messageType();
        if (type == MqttMessageType.PINGRESP || type == MqttMessageType.PUBACK) {
            unanswered.poll();
        }
        unansweredPings -= type == MqttMessageType.PINGRESP ? 1 : 0;
        progressed();
    }

    boolean arePingsAnswered() {
        return unansweredPings == 0;
    }

    void progressed() {
        silentPeriods = 0;
    }

    /** Called once per period, which is half of the keep alive, while the runner reads. */
    boolean isOverdue(long periodMillis) {
        long unseen = Objects.requireNonNullElse(unanswered.peek(), 0L);
        long allowance = SlowLine.millis(unseen);
        return silentPeriods++ >= 2 + allowance / periodMillis;
    }
}
