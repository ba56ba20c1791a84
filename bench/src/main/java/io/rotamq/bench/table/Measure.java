package io.rotamq.bench.table;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.MeasureOptions;
import io.rotamq.bench.measure.Plan;
import io.rotamq.bench.page.Machine;
import io.rotamq.bench.page.Manual;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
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
        description =
                "Measures real brokers and prints tables as Markdown. Each table has its own"
                        + " default warm-up, run length and rows.",
        footer = "%n--no-build, as the first argument, skips Maven.")
public final class Measure implements Callable<Integer> {
    /** A table names the version of each other broker, so their paths add nothing. */
    private static final Set<String> UNPUBLISHED_OPTIONS =
            Set.of("--write", "--data", "--profile", "--nats", "--mosquitto");

    private final Path root;

    @Parameters(
            paramLabel = "TABLE",
            completionCandidates = Tables.class,
            description = "Any of ${COMPLETION-CANDIDATES}. Default: those of " + Manual.PAGE + ".")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--write",
            description =
                    "Put each finished table into that page, and update its chart and the figures"
                            + " in README.md.")
    boolean write;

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
        Map<Tables.Entry, Plan> selected = new LinkedHashMap<>();
        Manual manual = new Manual(root, Machine.describe());
        try {
            for (String name : names.isEmpty() ? tables.manual() : names) {
                Tables.Entry entry = tables.named(name);
                selected.put(entry, options.applyTo(entry.plan()));
                if (write) {
                    manual.requirePlaceFor(name);
                }
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        boolean passed = true;
        for (Map.Entry<Tables.Entry, Plan> table : selected.entrySet()) {
            passed &= measure(table.getKey(), table.getValue(), manual);
        }
        return passed ? 0 : 1;
    }

    private boolean measure(Tables.Entry entry, Plan plan, Manual manual) throws IOException {
        String name = entry.name();
        PrintWriter out = spec.commandLine().getOut();
        out.println("\n## " + name);
        long start = System.nanoTime();
        boolean passed = false;
        Harness harness = new Harness(options, plan, root, out);
        try (harness) {
            entry.table().measure(harness);
            passed = !harness.hasFailed();
        } catch (Exception e) { // one table's failure must not cost the others
            e.printStackTrace(spec.commandLine().getErr());
        }
        harness.progress(name + " took " + Math.round(Wait.secondsSince(start)) + " s");
        if (passed) {
            Workspace.delete(harness.directory());
            if (write) {
                manual.write(name, harness.markdown(), command(name)).forEach(harness::progress);
            }
        } else {
            out.println("\nFAILED; logs and data are in " + harness.directory());
        }
        return passed;
    }

    /**
     * The command that repeats a table, so that the page shows any option that shaped its figures.
     */
    private String command(String name) {
        StringBuilder command = new StringBuilder(spec.name() + " " + name);
        for (OptionSpec option : spec.options()) {
            if (UNPUBLISHED_OPTIONS.contains(option.longestName())) {
                continue;
            }
            for (String value : option.originalStringValues()) {
                command.append(' ').append(option.longestName());
                if (!option.typeInfo().isBoolean()) {
                    command.append('=')
                            .append(value.matches("[\\w./=-]+") ? value : "'" + value + "'");
                }
            }
        }
        return command.toString();
    }
}
