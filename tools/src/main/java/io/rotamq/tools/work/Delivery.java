package io.rotamq.tools.work;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.rotamq.tools.client.Packets;
import io.rotamq.tools.work.handler.Job;
import io.rotamq.tools.work.handler.Outcome;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** A received job and its state in the runner. The event loop owns the state. */
final class Delivery {
    static final String SETTLE_PROPERTY = "rotamq-settle";

    private static final List<String> STREAM_PROPERTIES =
            List.of("stream", "partition", "offset", "key", "attempt");

    /** 0 at QoS 0. */
    final int packetId;

    /** Null if the PUBACK settles the job. */
    final @Nullable String settleTopic;

    /** 0 if the job has no deadline to extend. */
    final long ackTimeoutMillis;

    /** Deliveries with equal keys run one after another. */
    final Object key;

    /** Told how the job ended: done, dead, or a retry that is the broker's to make. */
    final BiConsumer<Delivery, Outcome> onEnd;

    /** Runs that failed and were retried by the runner. */
    int failures;

    /** Set when the broker no longer counts the job as this runner's. */
    boolean abandoned;

    /** How often the handler was unavailable for this job while others succeeded. */
    int refusals;

    /** The number of runs that had started when that last happened. */
    long runsAtLastRefusal = Long.MAX_VALUE;

    private final byte[] payload;
    private final Map<String, String> metadata = new HashMap<>();

    /**
     * @param explicit whether the broker granted explicit settlement. Otherwise a settlement topic
     *     is the publisher's invention, and the runner must not publish to it.
     */
    Delivery(
            MqttPublishMessage publish,
            boolean explicit,
            WorkSettings.Order order,
            BiConsumer<Delivery, Outcome> onEnd) {
        this.onEnd = onEnd;
        packetId = Packets.packetId(publish);
        payload = ByteBufUtil.getBytes(publish.payload());
        String topic = publish.variableHeader().topicName();
        Map<String, String> properties = Packets.userProperties(publish);
        String settle = explicit ? properties.remove(SETTLE_PROPERTY) : null;
        settleTopic = settle != null && settle.startsWith("$SYS/settle/") ? settle : null;
        String timeout = settleTopic == null ? null : properties.remove("ack-timeout-ms");
        ackTimeoutMillis = timeout == null ? 0 : millis(timeout);
        metadata.put("topic", topic);
        readStreamPosition(properties);
        readMessageProperties(publish, properties);
        key =
                switch (order) {
                    case KEY -> metadata.getOrDefault("key", topic);
                    case TOPIC -> topic;
                    case NONE -> new Object();
                };
    }

    /** The job for the next run. */
    Job job() {
        if (settleTopic == null) {
            metadata.put("attempt", String.valueOf(failures + 1));
        }
        return new Job(payload, metadata);
    }

    @Override
    public String toString() {
        String offset = metadata.get("offset");
        return metadata.get("topic")
                + (offset == null
                        ? ""
                        : " (partition " + metadata.get("partition") + ", offset " + offset + ")");
    }

    private void readStreamPosition(Map<String, String> properties) {
        if (!properties.keySet().containsAll(STREAM_PROPERTIES)) {
            return;
        }
        STREAM_PROPERTIES.forEach(name -> put(name, properties.remove(name)));
        String streamId = settleTopic == null ? null : properties.remove("stream-id");
        if (streamId != null) {
            put("stream-id", streamId);
            put("id", streamId + "-" + metadata.get("partition") + "-" + metadata.get("offset"));
        }
    }

    private void readMessageProperties(MqttMessage publish, Map<String, String> properties) {
        put("content-type", Packets.text(publish, MqttProperties.CONTENT_TYPE));
        put("response-topic", Packets.text(publish, MqttProperties.RESPONSE_TOPIC));
        if (Packets.properties(publish).getProperty(MqttProperties.CORRELATION_DATA)
                instanceof BinaryProperty data) {
            put("correlation-data", Base64.getEncoder().encodeToString(data.value()));
        }
        if (!properties.isEmpty()) {
            put("properties", JsonMapper.shared().writeValueAsString(properties));
        }
    }

    private void put(String name, @Nullable String value) {
        if (value != null) {
            metadata.put(name, value);
        }
    }

    private static long millis(String text) {
        try {
            return Math.max(0, Long.parseLong(text));
        } catch (NumberFormatException e) {
            return 0; // the publisher's own property, in a group without a timeout
        }
    }
}
