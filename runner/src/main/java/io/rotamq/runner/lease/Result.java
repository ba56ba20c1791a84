package io.rotamq.runner.lease;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the broker is told of a job.
 *
 * @param error null unless the job has failed
 */
public record Result(String text, @Nullable String error) {
    public static final Result DONE = new Result("done", null);

    /** The job goes back without an attempt. */
    public static final Result RETURN = new Result("return", null);

    /** The same, to come again after the delay. */
    public static Result returnAfter(Duration delay) {
        return new Result("return " + delay.toMillis() + "ms", null);
    }

    /** New properties that have the error, if there is one. */
    public MqttProperties properties() {
        MqttProperties properties = new MqttProperties();
        if (error != null) {
            properties.add(new MqttProperties.UserProperty("rotamq-error", error));
        }
        return properties;
    }

    /** The PUBLISH that reports it; at QoS 0 if the packet identifier is 0. */
    public MqttMessage publish(String settleTopic, int packetId) {
        return MqttMessageBuilders.publish()
                .messageId(packetId)
                .topicName(settleTopic)
                .qos(packetId == 0 ? MqttQoS.AT_MOST_ONCE : MqttQoS.AT_LEAST_ONCE)
                .properties(properties())
                .payload(Unpooled.wrappedBuffer(text.getBytes(UTF_8)))
                .build();
    }
}
