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
    private int silentIntervals;

    void sent(MqttMessage packet) {
        boolean expectsAnswer = packet.fixedHeader().messageType() == MqttMessageType.PINGREQ;
        unansweredPings += expectsAnswer ? 1 : 0;
        if (packet instanceof MqttPublishMessage publish) {
            // Results and heartbeats are small, but would add up.
            boolean settles = publish.variableHeader().topicName().startsWith("$SYS/settle/");
            bytesSinceRequest += settles ? 0 : publish.payload().readableBytes();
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
        silentIntervals = 0;
    }

    /** Called once per period, which is half of the keep alive, while the runner reads. */
    boolean isOverdue(long periodMillis) {
        return silentPeriods++ >= 2 + allowanceMillis() / periodMillis;
    }

    /** The same before each heartbeat. Counting them leaves out a stall of the runner itself. */
    boolean missesAnswers(long intervalMillis, long limitMillis) {
        return ++silentIntervals * intervalMillis > limitMillis + allowanceMillis();
    }

    private long allowanceMillis() {
        return SlowLine.millis(Objects.requireNonNullElse(unanswered.peek(), 0L));
    }
}
