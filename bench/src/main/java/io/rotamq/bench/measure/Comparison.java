package io.rotamq.bench.measure;

import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A table with a row per workload and broker. The brokers run in turn, so that drift affects all
 * alike.
 */
public final class Comparison {
    private final Harness harness;
    private final List<Column> columns;

    /** Prints the header. */
    public Comparison(Harness harness, Column... columns) {
        this.harness = harness;
        this.columns = List.of(columns);
        harness.header(
                Stream.concat(
                                Stream.of("Workload", "Broker"),
                                Stream.of(columns).map(Column::title))
                        .toArray(String[]::new));
    }

    /** Warms up, measures and prints a workload, unless --rows leaves it out. */
    public void add(String label, List<? extends Target> targets, String load) throws IOException {
        if (!harness.wants(label)) {
            return;
        }
        Map<Target, List<Sample>> samples = new LinkedHashMap<>();
        for (Target target : targets) {
            harness.warmUp(target, load);
        }
        for (int run = 0; run < harness.runs(); run++) {
            for (Target target : targets) {
                samples.computeIfAbsent(target, _ -> new ArrayList<>())
                        .add(harness.sample(target, load));
            }
        }
        samples.forEach((target, runs) ->
                harness.row(
                        Stream.concat(
                                        Stream.of(label, target.name()),
                                        columns.stream()
                                                .map(column ->
                                                        Sample.median(runs, column.figure())))
                                .toArray()));
        Path profiles = harness.options().profile;
        if (profiles != null) {
            profile(
                    targets.getFirst(),
                    load,
                    label,
                    Files.createDirectories(profiles).toAbsolutePath());
        }
    }

    private void profile(Target target, String load, String label, Path directory)
            throws IOException {
        for (Node node : target.nodes()) {
            node.jvm().command("JFR.start name=measure settings=profile");
        }
        harness.sample(target, load);
        for (Node node : target.nodes()) {
            Path file =
                    directory.resolve((label + " " + node.name()).replaceAll("\\W+", "-") + ".jfr");
            node.jvm().command("JFR.stop name=measure filename=\"" + file + "\"");
            harness.progress("recorded " + file);
        }
    }
}
