package io.rotamq.tools.bench;

import io.rotamq.tools.bench.load.Arrivals;
import io.rotamq.tools.bench.load.Jobs;
import io.rotamq.tools.bench.load.Seed;
import io.rotamq.tools.bench.load.Workload;
import io.rotamq.tools.client.OptionValues;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code rotamq bench stream}. */
@Command(name = "stream", description = "Workers of a durable group, over many keys.")
final class StreamScenario extends GroupScenario {
    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Topics, each with one publisher (default: 100000).")
    private int keys = 100_000;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description =
                    "shared (default), or key_shared, failover or exclusive, which must keep"
                            + " order. A list with commas gives each of the --groups its own type.")
    private String type = "shared";

    @Option(
            names = "--settle",
            paramLabel = "HOW",
            description = "puback (default), or explicit: also publish 'done' for each message.")
    private String settle = "puback";

    @Option(
            names = "--numbered",
            description =
                    "Send the user properties message-id, generation and sequence (from 0, per"
                            + " key); needs MQTT 5.")
    private boolean numbered;

    @Option(
            names = "--arrivals",
            paramLabel = "HOW",
            description =
                    "interleaved (default): a publisher uses its keys in turn; sequential: it sends"
                        + " all --messages of one key before the next; or random: random keys, at"
                        + " random times under --rate.")
    private String arrivals = "interleaved";

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Of random arrivals and job times (default: 1).")
    private long seed = 1;

    @Mixin private JobOptions jobOptions = new JobOptions();

    StreamScenario() {
        super(0);
    }

    @Override
    Workload workload() {
        OptionValues.require(traffic().qos() > 0, "a durable group needs --qos 1 or 2");
        List<String> types = types();
        String how = settle.strip().toLowerCase(Locale.ROOT);
        OptionValues.require(
                how.matches("puback|explicit"),
                "--settle must be puback or explicit, not '" + settle + "'");
        Jobs jobs = jobOptions.jobs(subscribers(), new Seed(seed));
        if (jobs != null) {
            requireRunnable(jobs, types);
        }
        return combine(
                        keyedTopics(keys).arriving(arrivals()),
                        IntStream.range(0, types.size())
                                .mapToObj(i ->
                                        shareGroup(i, !types.get(i).equals("shared"), types.get(i)))
                                .toList(),
                        behaviour(persistent, Duration.ZERO, true)
                                .settling(how.equals("explicit"))
                                .running(jobs))
                .numbered(numbered);
    }

    /** One for each group. */
    private List<String> types() {
        List<String> types =
                Stream.of(type.split(",", -1))
                        .map(each -> each.strip().toLowerCase(Locale.ROOT).replace('-', '_'))
                        .toList();
        OptionValues.require(
                types.stream()
                        .allMatch(each -> each.matches("shared|key_shared|failover|exclusive")),
                "--type must be shared, key_shared, failover or exclusive, not '" + type + "'");
        OptionValues.require(
                !types.contains("exclusive") || subscribers() == 1,
                "--type exclusive needs --subscribers 1");
        if (types.size() == 1) {
            return Collections.nCopies(groups(), types.getFirst());
        }
        OptionValues.require(
                types.size() == groups(),
                "--type names %1$d types, which needs --groups %1$d".formatted(types.size()));
        return types;
    }

    private void requireRunnable(Jobs jobs, List<String> types) {
        OptionValues.require(
                receiveMaximumOr(jobs.concurrency()) >= jobs.concurrency(),
                "--receive-maximum must be at least --worker-concurrency");
        // Their one active worker gets several jobs of a key at once, and would reorder them
        // itself.
        OptionValues.require(
                jobs.concurrency() == 1
                        || !types.contains("failover") && !types.contains("exclusive"),
                "--worker-concurrency above 1 needs --type shared or key_shared");
    }

    private Arrivals arrivals() {
        return switch (arrivals.strip().toLowerCase(Locale.ROOT)) {
            case "interleaved" -> new Arrivals.Interleaved();
            case "sequential" -> {
                long messages = traffic().messages();
                OptionValues.require(messages > 0, "--arrivals sequential needs --messages");
                yield new Arrivals.Sequential(Math.ceilDiv(messages, publishers()));
            }
            case "random" -> {
                OptionValues.require(!numbered, "--numbered does not work with --arrivals random");
                yield new Arrivals.Random(new Seed(seed));
            }
            default ->
                    throw new IllegalArgumentException(
                            "--arrivals must be interleaved, sequential or random, not '"
                                    + arrivals
                                    + "'");
        };
    }
}
