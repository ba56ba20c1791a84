package io.rotamq.bench.measure;

import static java.util.Objects.requireNonNullElse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that apply to every table; a picocli mixin. */
public final class MeasureOptions {
    @Option(
            names = "--runs",
            paramLabel = "N",
            description = "Runs per row; the median counts (default: 3).")
    @Nullable Integer runs;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "For a JVM's first workload; later ones get a third.")
    @Nullable Double warmup;

    @Option(names = "--duration", paramLabel = "SECONDS", description = "Of one run.")
    @Nullable Double duration;

    @Option(
            names = "--quick",
            description =
                    "Only check that the tables work: one short run, a hundredth of the data.")
    boolean quick;

    @Option(
            names = "--scale",
            paramLabel = "FACTOR",
            description =
                    "Multiplies the data of the tables that have a fixed amount (default: 1).")
    double scale = 1;

    @Option(
            names = "--rows",
            paramLabel = "REGEX",
            description = "Only workloads whose label contains a match; . selects all.")
    @Nullable Pattern rows;

    @Option(names = "--no-rivals", description = "Leave out other brokers.")
    boolean noRivals;

    @Option(
            names = "--nats",
            paramLabel = "PROGRAM",
            description = "The NATS server to compare with (default: nats-server in PATH).")
    String nats = "nats-server";

    @Option(
            names = "--mosquitto",
            paramLabel = "PROGRAM",
            description = "The Mosquitto to compare with (default: mosquitto in PATH).")
    String mosquitto = "mosquitto";

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description = "Another checkout or distribution of RotaMQ to run in turn.")
    @Nullable Path baseline;

    @Option(
            names = "--classes",
            description = "Start the broker from compiled classes instead of ./rotamq.")
    boolean classes;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting of this build's brokers.")
    List<String> settings = new ArrayList<>();

    @Option(
            names = "--java-opts",
            paramLabel = "OPTIONS",
            description = "JVM options of this build's brokers.")
    String javaOptions = "";

    @Option(
            names = "--profile",
            paramLabel = "DIR",
            description = "Record one more run of each compared workload with JFR.")
    @Nullable Path profile;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "A directory on the disk to measure (default: the temporary directory).")
    Path data = Path.of(System.getProperty("java.io.tmpdir"));

    /**
     * The default plan of a table, as changed by the options. Throws IllegalArgumentException for
     * an invalid one.
     */
    public Plan applyTo(Plan defaults) {
        Plan plan =
                new Plan(
                        requireNonNullElse(warmup, defaults.warmup()),
                        requireNonNullElse(runs, defaults.runs()),
                        requireNonNullElse(duration, defaults.duration()),
                        requireNonNullElse(rows, defaults.rows()));
        if (plan.runs() < 1 || !(plan.warmup() >= 0 && plan.duration() > 0)) {
            throw new IllegalArgumentException(
                    "--runs and --duration must be positive, and --warmup at least 0");
        }
        if (!(scale > 0 && scale <= 100)) {
            throw new IllegalArgumentException("--scale must be above 0 and at most 100");
        }
        if (!Files.isDirectory(data)) {
            throw new IllegalArgumentException("--data: " + data + " is not a directory");
        }
        return quick ? new Plan(0, 1, 0.3, plan.rows()) : plan;
    }
}
