package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/**
 * How long the commands {@code apply} and {@code export} take for many groups, with their start.
 */
public final class ApplyTable implements Table {
    @Override
    public void measure(Harness harness) throws IOException {
        Build build = harness.build().withHeap("256m");
        int groups = harness.scaled(1_000);
        StringBuilder yaml = new StringBuilder("groups:\n");
        for (int i = 0; i < groups; i++) {
            yaml.append(
                    "  - {name: g%d, filter: 'site/%<d/#', key: 'topic-level:3', retry-for: 3d}\n"
                            .formatted(i));
        }
        String file =
                Files.writeString(harness.directory().resolve("groups.yaml"), yaml).toString();
        Node node = build.node();
        harness.header("Groups", "Creating, s", "Unchanged, s", "Export, s");
        harness.progress("creating the groups");
        double creating = seconds(build, node, "apply", file);
        List<Double> unchanged = new ArrayList<>();
        for (int run = 0; run < harness.runs(); run++) {
            unchanged.add(seconds(build, node, "apply", file));
        }
        harness.row(
                groups,
                creating,
                Sample.median(unchanged, each -> each),
                seconds(build, node, "export"));
        node.wipe();
    }

    private static double seconds(Build build, Node node, String... arguments) throws IOException {
        long start = System.nanoTime();
        build.workspace()
                .spawn(
                        arguments[0],
                        build.launcher().command(List.of(arguments), "--admin", node.admin()))
                .awaitExit();
        return Wait.secondsSince(start);
    }
}
