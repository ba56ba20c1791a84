package io.rotamq.tools.bench;

import io.rotamq.tools.bench.load.Workload;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code rotamq bench fanout}. */
@Command(
        name = "fanout",
        description = "Many non-shared subscribers, each of which must get every message.")
final class FanoutScenario extends MessageScenario {
    @Option(
            names = "--topics",
            paramLabel = "N",
            description = "Topics that every publisher uses in turn (default: 1).")
    private int topics = 1;

    FanoutScenario() {
        super(1, 50, 0);
    }

    @Override
    Workload workload() {
        return combine(commonTopics(topics), plainSubscribers(), immediate(false));
    }
}
