package io.rotamq.tools.bench;

import io.rotamq.tools.bench.load.Workload;
import io.rotamq.tools.client.OptionValues;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code rotamq bench keyed}. */
@Command(
        name = "keyed",
        description = "Slow workers of a plain group, which must complete each key in order.")
final class KeyedScenario extends GroupScenario {
    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Topics, each with one publisher (default: 64).")
    private int keys = 64;

    @Option(
            names = "--max-delay",
            paramLabel = "TIME",
            description = "The longest random processing time of a message (default: 2ms).")
    private String maxDelay = "2ms";

    KeyedScenario() {
        super(2_000);
    }

    @Override
    Workload workload() {
        Workload workload =
                combine(
                        keyedTopics(keys),
                        shareGroups(true),
                        behaviour(persistent, OptionValues.time("--max-delay", maxDelay), false));
        OptionValues.require(workload.traffic().qos() > 0, "keyed needs --qos 1 or 2");
        return workload;
    }
}
