package io.rotamq.runner.kafka;

import io.rotamq.formats.text.Durations;
import io.rotamq.runner.handler.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Warns of jobs so old that Kafka will delete their records early: it counts a topic's retention
 * from a record's timestamp, and acknowledges even one that has already expired. Thread-safe.
 */
final class RetentionCheck {
    private static final long KAFKA_DEFAULT_MILLIS = Duration.ofDays(7).toMillis();
    private static final long UNLIMITED = Long.MAX_VALUE;
    private static final long PERIOD_NANOS = Duration.ofMinutes(10).toNanos();
    private static final int TIMEOUT_MILLIS = 5_000;

    /** A runner that keeps up never asks for the topic's settings. */
    private static final long FRESH_MILLIS = 2_000;

    private final ProducerSettings settings;
    private final String topic;
    private final Consumer<String> log;
    private long nextLookUp = System.nanoTime();
    private long retentionMillis = UNLIMITED;
    private boolean assumed;
    private boolean warned;

    RetentionCheck(ProducerSettings settings, String topic, Consumer<String> log) {
        this.settings = settings;
        this.topic = topic;
        this.log = log;
    }

    /** Warns at most once in ten minutes. */
    synchronized void before(List<Job> batch) throws InterruptedException {
        long now = System.currentTimeMillis();
        long age = 0;
        for (Job job : batch) {
            Instant time = job.time();
            age = time == null ? age : Math.max(age, now - time.toEpochMilli());
        }
        if (age < FRESH_MILLIS) {
            return;
        }
        if (System.nanoTime() - nextLookUp >= 0) {
            lookUp();
            nextLookUp = System.nanoTime() + PERIOD_NANOS;
            warned = false;
        }
        if (!warned && age > retentionMillis / 2) {
            warned = true;
            log.accept(warning(age));
        }
    }

    private String warning(long age) {
        return "warning: jobs are %s old, and %s deletes a record %s after its timestamp, so Kafka"
                        .formatted(
                                Durations.rough(age),
                                assumed ? "by default a topic" : "the topic " + topic,
                                Durations.exact(retentionMillis))
                + " may delete them before they are read; leave out --kafka-timestamp stored";
    }

    private void lookUp() throws InterruptedException {
        try {
            Config config = describe();
            boolean deletes =
                    value(config, "cleanup.policy", "delete").contains("delete")
                            && !value(config, "message.timestamp.type", "").equals("LogAppendTime");
            long millis = Long.parseLong(value(config, "retention.ms", "-1"));
            retentionMillis = deletes && millis >= 0 ? millis : UNLIMITED;
            assumed = false;
        } catch (ExecutionException | KafkaException | IllegalArgumentException e) {
            // The right to write does not include that to describe the topic's settings.
            retentionMillis = KAFKA_DEFAULT_MILLIS;
            assumed = true;
        }
    }

    private Config describe() throws InterruptedException, ExecutionException {
        Map<String, Object> properties = new HashMap<>(settings.read());
        properties.put("request.timeout.ms", TIMEOUT_MILLIS);
        properties.put("default.api.timeout.ms", TIMEOUT_MILLIS);
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Admin admin = Admin.create(properties);
        try {
            return admin.describeConfigs(List.of(resource)).all().get().values().iterator().next();
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private static String value(Config config, String name, String otherwise) {
        ConfigEntry entry = config.get(name);
        return entry == null || entry.value() == null ? otherwise : entry.value();
    }
}
