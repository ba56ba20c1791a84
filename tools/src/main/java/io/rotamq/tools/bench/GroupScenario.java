package io.rotamq.tools.bench;

import io.rotamq.tools.bench.load.Workload;
import io.rotamq.tools.client.Names;
import io.rotamq.tools.client.OptionValues;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A scenario whose subscribers form share groups. */
abstract class GroupScenario extends MessageScenario {
    @Option(names = "--persistent", description = "Give the workers persistent sessions.")
    boolean persistent;

    @Option(names = "--groups", paramLabel = "N", description = "Groups (default: 1).")
    private int groups = 1;

    @Option(
            names = "--share",
            paramLabel = "NAME",
            description =
                    "The share name; further groups are NAME-2, NAME-3, ... (default: bench).")
    private String share = "bench";

    GroupScenario(double defaultRate) {
        super(8, 8, defaultRate);
    }

    final int groups() {
        return OptionValues.count("--groups", groups);
    }

    final List<Workload.Group> shareGroups(boolean ordered) {
        return IntStream.range(0, groups()).mapToObj(i -> shareGroup(i, ordered, null)).toList();
    }

    final Workload.Group shareGroup(int index, boolean ordered, @Nullable String streamType) {
        String name =
                Names.checked("--share", share, "+#/") + (index == 0 ? "" : "-" + (index + 1));
        String filter = "$share/" + name + "/" + prefix() + "/#";
        return new Workload.Group(
                Collections.nCopies(subscribers(), filter), ordered, name, streamType);
    }
}
