package io.rotamq.tools.bench;

import io.rotamq.tools.bench.load.Workload;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code rotamq bench share}. */
@Command(name = "share", description = "Groups, each of which must get every message once.")
final class ShareScenario extends GroupScenario {
    @Option(
            names = "--topics",
            paramLabel = "N",
            description = "Topics that every publisher uses in turn (default: 16).")
    private int topics = 16;

    ShareScenario() {
        super(0);
    }

    @Override
    Workload workload() {
        return combine(commonTopics(topics), shareGroups(false), immediate(persistent));
    }
}
