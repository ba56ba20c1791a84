package io.rotamq.runner.kafka;

import io.rotamq.runner.output.Output;
import io.rotamq.runner.output.OutputOptions;
import io.rotamq.tools.client.BrokerAddress;
import io.rotamq.tools.client.OptionValues;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for Kafka. Reading them loads none of Kafka's classes. */
public final class KafkaOptions implements OutputOptions {
    private static final int DEFAULT_PORT = 9092;

    @Option(
            names = "--kafka",
            paramLabel = "HOST:PORT,...",
            description = "Forward each job to the Kafka cluster with these bootstrap servers.")
    private @Nullable String servers;

    @Option(names = "--kafka-topic", paramLabel = "TOPIC", description = "The topic in Kafka.")
    private @Nullable String topic;

    @Option(
            names = "--kafka-config",
            paramLabel = "FILE",
            description = "Properties of Kafka's producer, as for TLS and SASL.")
    private @Nullable Path config;

    @Option(
            names = "--kafka-timestamp",
            paramLabel = "WHEN",
            description =
                    "A record's timestamp, from which Kafka counts its retention: sent, or stored,"
                            + " when the broker stored the job (default: sent).")
    private @Nullable Timestamp timestamp;

    /** Which time a record gets. */
    enum Timestamp {
        STORED,
        SENT
    }

    @Override
    public @Nullable Output output(Consumer<String> log) {
        if (servers == null) {
            OptionValues.require(
                    topic == null && config == null && timestamp == null,
                    "--kafka-topic, --kafka-config and --kafka-timestamp need --kafka");
            return null;
        }
        OptionValues.require(topic != null, "--kafka needs --kafka-topic");
        String name = Objects.requireNonNull(topic);
        OptionValues.require(
                name.matches("(?!\\.\\.?$)[\\w.-]{1,249}"),
                "--kafka-topic must be 1 to 249 letters, digits, dots, hyphens and underscores");
        String addresses =
                Stream.of(servers.split(",", -1))
                        .map(KafkaOptions::address)
                        .collect(Collectors.joining(","));
        return new KafkaOutput(
                new ProducerSettings(addresses, config), name, timestamp != Timestamp.STORED, log);
    }

    private static String address(String text) {
        OptionValues.require(
                !text.contains("/") && !text.contains("@"),
                "--kafka takes HOST:PORT, not a URL; TLS and the login go into --kafka-config");
        try {
            return BrokerAddress.parse(text.strip(), DEFAULT_PORT).toString();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--kafka: '" + text + "' is not HOST:PORT", e);
        }
    }
}
