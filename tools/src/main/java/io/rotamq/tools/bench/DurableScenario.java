package io.rotamq.tools.bench;

import io.rotamq.tools.bench.load.Workload;
import java.util.List;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code rotamq bench durable}. */
@Command(name = "durable", description = "Non-shared subscribers with persistent sessions.")
final class DurableScenario extends MessageScenario {
    @Option(
            names = "--own-topics",
            description = "Give each subscriber its own topic; otherwise all get every message.")
    private boolean ownTopics;

    DurableScenario() {
        super(1, 1, 0);
    }

    @Override
    Workload workload() {
        if (!ownTopics) {
            return combine(commonTopics(1), plainSubscribers(), immediate(true));
        }
        String prefix = prefix();
        List<String> topics =
                IntStream.range(0, subscribers()).mapToObj(i -> prefix + "/" + i).toList();
        return combine(
                commonTopics(topics.size()),
                List.of(new Workload.Group(topics, true)),
                immediate(true));
    }
}
