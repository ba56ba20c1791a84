package io.rotamq.runner.kafka;

import io.rotamq.tools.client.OptionValues;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The producer's configuration: the user's file between our defaults and what the guarantee needs.
 *
 * @param file null for none
 */
record ProducerSettings(String servers, @Nullable Path file) {
    /**
     * Idempotence alone does not keep order: Kafka takes any sequence number from a producer that
     * it does not know yet, so a second request overtakes a first one that it refuses.
     */
    private static final String IN_FLIGHT = "max.in.flight.requests.per.connection";

    /** Kafka's own timeouts would hide an outage for minutes. */
    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "client.id", "rotamq-work",
                    "max.block.ms", "5000",
                    "metric.reporters", "",
                    "enable.metrics.push", "false");

    /** They depend on each other, so they are ours only if the file has none of them. */
    private static final Map<String, String> TIMEOUTS =
            Map.of("request.timeout.ms", "10000", "delivery.timeout.ms", "20000", "linger.ms", "5");

    /**
     * With Kafka's 16 KiB, a batch of jobs takes several requests, and each costs both sides more
     * than its records. The buffer must hold a batch, so these too are ours only together.
     */
    private static final Map<String, String> SIZES =
            Map.of("buffer.memory", "16777216", "batch.size", "131072");

    /** Reads the file again; throws IllegalArgumentException with a message for the user. */
    Map<String, Object> read() {
        Map<String, String> given = file == null ? Map.of() : load(file);
        allowOnly(given, "acks", "a job is done only when all replicas have it", "all", "-1");
        allowOnly(given, "enable.idempotence", "retries would reorder records", "true");
        allowOnly(given, IN_FLIGHT, "a later request could overtake a refused one", "1");
        allowOnly(given, "partitioner.ignore.keys", "a key's records would lose order", "false");
        OptionValues.require(
                !given.containsKey("transactional.id"),
                "--kafka-config: the runner uses no transactions; remove transactional.id");
        Map<String, Object> all = new HashMap<>(DEFAULTS);
        for (Map<String, String> related : List.of(TIMEOUTS, SIZES)) {
            if (related.keySet().stream().noneMatch(given::containsKey)) {
                all.putAll(related);
            }
        }
        all.putAll(given);
        all.putAll(Map.of("bootstrap.servers", servers, "acks", "all", "enable.idempotence", true));
        all.put(IN_FLIGHT, 1);
        return all;
    }

    private static void allowOnly(
            Map<String, String> given, String name, String reason, String... allowed) {
        String value = given.getOrDefault(name, allowed[0]).strip().toLowerCase(Locale.ROOT);
        OptionValues.require(
                List.of(allowed).contains(value),
                "--kafka-config: %s must be %s, since %s".formatted(name, allowed[0], reason));
    }

    private static Map<String, String> load(Path file) {
        Properties properties = new Properties();
        String text = OptionValues.text("--kafka-config", file);
        try {
            properties.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "--kafka-config: cannot read " + file + ": " + e.getMessage(), e);
        }
        Map<String, String> given = new HashMap<>();
        properties.forEach((name, value) -> given.put((String) name, (String) value));
        return given;
    }
}
