package io.rotamq.bench.table;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.MeasureOptions;
import io.rotamq.bench.measure.Table;
import io.rotamq.launcher.Wait;
import io.rotamq.launcher.Workspace;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command behind scripts/measure. Tables go to standard output, progress to standard error. */
@Command(
        name = "scripts/measure",
        sortOptions = false,
        abbreviateSynopsis = true,
        usageHelpWidth = 100,
        description = "Measures real brokers and prints the tables of the docs as Markdown.",
        footer = "%n--no-build, as the first argument, skips Maven.")
public final class Measure implements Callable<Integer> {
    private final Path root;

    @Parameters(
            paramLabel = "TABLE",
            completionCandidates = Tables.class,
            description = "Default: all of ${COMPLETION-CANDIDATES}.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    @Mixin private MeasureOptions options = new MeasureOptions();
    @Spec private CommandSpec spec = CommandSpec.create();

    Measure(Path root) {
        this.root = root;
    }

    public static void main(String[] arguments) {
        System.exit(
                new CommandLine(new Measure(Path.of(System.getProperty("rotamq.root", ""))))
                        .execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        Tables tables = new Tables();
        Map<String, Table> selected = new LinkedHashMap<>();
        try {
            options.resolve();
            (names.isEmpty() ? tables : names)
                    .forEach(name -> selected.put(name, tables.named(name)));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        boolean passed = true;
        for (Map.Entry<String, Table> table : selected.entrySet()) {
            passed &= measure(table.getKey(), table.getValue());
        }
        return passed ? 0 : 1;
    }

    private boolean measure(String name, Table table) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        out.println("\n## " + name);
        long start = System.nanoTime();
        boolean passed = false;
        Harness harness = new Harness(options, root, out);
        try (harness) {
            table.measure(harness);
            passed = !harness.hasFailed();
        } catch (Exception e) { // one table's failure must not cost the others
            e.printStackTrace(spec.commandLine().getErr());
        }
        harness.progress(name + " took " + Math.round(Wait.secondsSince(start)) + " s");
        if (passed) {
            Workspace.delete(harness.directory());
        } else {
            out.println("\nFAILED; logs and data are in " + harness.directory());
        }
        return passed;
    }
}
