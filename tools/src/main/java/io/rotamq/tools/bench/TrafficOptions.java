package io.rotamq.tools.bench;

import io.rotamq.tools.bench.load.Traffic;
import io.rotamq.tools.client.OptionValues;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that say what is published, how fast and for how long; a picocli mixin. */
final class TrafficOptions {
    private static final int MAX_SIZE = 64 << 20;

    @Option(
            names = {"-q", "--qos"},
            paramLabel = "N",
            description = "QoS of publishes and subscriptions (default: 1).")
    private int qos = 1;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            description = "Payload size, from 20 to 64MiB (default: 128).")
    private String size = "128";

    @Option(
            names = "--rate",
            converter = PerSecond.class,
            paramLabel = "N",
            description =
                    "Messages per second of all publishers; 0 saturates the broker (default:"
                            + " ${DEFAULT-VALUE}).")
    private double rate;

    @Option(
            names = "--inflight",
            paramLabel = "N",
            description = "Unacknowledged messages per publisher (default: 100).")
    private int inflight = 100;

    @Option(names = "--messages", paramLabel = "N", description = "Stop after this many messages.")
    private @Nullable Long messages;

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            description =
                    "Load that is verified but not measured (default: 5s; 0 with --messages).")
    private @Nullable String warmup;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "Measured load (default: 10s; 24h with --messages).")
    private @Nullable String duration;

    static final class PerSecond implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            try {
                return OptionValues.perSecond("the value", text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    TrafficOptions(double defaultRate) {
        rate = defaultRate;
    }

    Traffic traffic() {
        OptionValues.require(
                rate == 0 || rate >= 0.01 && rate <= 1e9,
                "--rate must be 0, or from 0.01 to 1000000000");
        // Assigned, so that the report lists the values in effect.
        warmup = Objects.requireNonNullElse(warmup, messages == null ? "5s" : "0s");
        duration = Objects.requireNonNullElse(duration, messages == null ? "10s" : "24h");
        return new Traffic(
                OptionValues.within("--qos", qos, 0, 2),
                OptionValues.within(
                        "--size",
                        OptionValues.bytes("--size", size),
                        Traffic.HEADER_BYTES,
                        MAX_SIZE),
                OptionValues.within("--inflight", inflight, 1, 65_535),
                rate,
                messages == null
                        ? 0
                        : OptionValues.within("--messages", messages, 1, Integer.MAX_VALUE),
                OptionValues.time("--warmup", warmup),
                OptionValues.positiveTime("--duration", duration));
    }
}
