package io.rotamq.core.publish;

import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.function.ObjLongConsumer;

/** Publishes the broker's statistics below {@code $SYS/broker}. Owned by the first shard. */
public final class SysTopics {
    private static final byte[] NO_PROPERTIES = {};

    private final PublishPipeline pipeline;
    private final Statistics statistics;

    /** Milliseconds; 0 for never. */
    private final long interval;

    private long started = -1;
    private long next;

    public SysTopics(PublishPipeline pipeline, Statistics statistics, long interval) {
        this.pipeline = pipeline;
        this.statistics = statistics;
        this.interval = interval;
    }

    /** The current values by topic suffix. */
    public interface Statistics {
        void report(ObjLongConsumer<String> sink);
    }

    public void tick(long now) {
        if (started < 0) {
            started = now;
        }
        if (interval <= 0 || now < next) {
            return;
        }
        next = now + interval;
        publish("uptime", (now - started) / 1_000);
        statistics.report(this::publish);
    }

    private void publish(String name, long value) {
        byte[] payload = Long.toString(value).getBytes(StandardCharsets.US_ASCII);
        TopicName topic = TopicName.of("$SYS/broker/" + name);
        pipeline.publishUnacknowledged(
                new Publish(topic, payload, 0, true, false, 0, -1, NO_PROPERTIES),
                Publisher.BROKER);
    }
}
