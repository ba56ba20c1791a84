package io.rotamq.tools.bench;

import io.rotamq.tools.bench.load.Arrivals;
import io.rotamq.tools.bench.load.Workload;
import io.rotamq.tools.client.OptionValues;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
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
                            + " order.")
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
                    "interleaved (default): a publisher uses its keys in turn; or sequential: it"
                            + " sends all --messages of one key before the next.")
    private String arrivals = "interleaved";

    StreamScenario() {
        super(0);
    }

    @Override
    Workload workload() {
        String name = type.strip().toLowerCase(Locale.ROOT).replace('-', '_');
        OptionValues.require(
                name.matches("shared|key_shared|failover|exclusive"),
                "--type must be shared, key_shared, failover or exclusive, not '" + type + "'");
        OptionValues.require(
                !name.equals("exclusive") || subscribers() == 1,
                "--type exclusive needs --subscribers 1");
        String how = settle.strip().toLowerCase(Locale.ROOT);
        OptionValues.require(
                how.matches("puback|explicit"),
                "--settle must be puback or explicit, not '" + settle + "'");
        return combine(
                        keyedTopics(keys).arriving(arrivals()),
                        shareGroups(!name.equals("shared")),
                        behaviour(persistent, Duration.ZERO, name).settling(how.equals("explicit")))
                .numbered(numbered);
    }

    private Arrivals arrivals() {
        return switch (arrivals.strip().toLowerCase(Locale.ROOT)) {
            case "interleaved" -> new Arrivals.Interleaved();
            case "sequential" -> {
                long messages = traffic().messages();
                OptionValues.require(messages > 0, "--arrivals sequential needs --messages");
                yield new Arrivals.Sequential(Math.ceilDiv(messages, publishers()));
            }
            default ->
                    throw new IllegalArgumentException(
                            "--arrivals must be interleaved or sequential, not '" + arrivals + "'");
        };
    }
}
