package io.rotamq.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.rotamq.tools.client.Packets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeepAliveTest {
    private static final long PERIOD = 15_000;

    private final KeepAlive keepAlive = new KeepAlive();

    private void reply(int bytes, int qos) {
        keepAlive.sent(Packets.publish(qos, "replies", "x".repeat(bytes), qos, false, 0));
    }

    /** Pings a broker that never answers. */
    private long secondsUntilOverdue() {
        long millis = PERIOD;
        for (; !keepAlive.isOverdue(PERIOD); millis += PERIOD) {
            keepAlive.sent(MqttMessage.PINGREQ);
        }
        return millis / 1000;
    }

    @Test
    void aSilentBrokerIsLeftAfterOneAndAHalfKeepAlivesDespiteSmallReplies() {
        for (int i = 0; i < 1_000; i++) {
            reply(1_000, 1);
        }

        assertThat(secondsUntilOverdue()).isEqualTo(45);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLargeReplyGetsTheTimeThatASlowLineNeeds(int qos) {
        reply(900_000, qos);

        assertThat(secondsUntilOverdue()).isEqualTo(45 + 225);
    }

    @Test
    void oneThatHasArrivedDelaysNothing() {
        reply(900_000, 1);
        keepAlive.received(Packets.acknowledgement(MqttMessageType.PUBACK, 1, 0));

        assertThat(secondsUntilOverdue()).isEqualTo(45);
    }
}
