package io.rotamq.tools.bench;

import io.rotamq.tools.bench.load.Workload;
import picocli.CommandLine.Command;

/** {@code rotamq bench fanin}. Paced by default, since saturation only overflows the queues. */
@Command(
        name = "fanin",
        description = "Many publishers with a topic each, and few non-shared subscribers.")
final class FaninScenario extends MessageScenario {
    FaninScenario() {
        super(1_000, 2, 5_000);
    }

    @Override
    Workload workload() {
        return combine(keyedTopics(publishers()), plainSubscribers(), immediate(false));
    }
}
