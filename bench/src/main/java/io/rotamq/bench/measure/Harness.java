package io.rotamq.bench.measure;

import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Rivals;
import io.rotamq.bench.process.Target;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import io.rotamq.tools.bench.BenchCommand;
import io.rotamq.tools.bench.load.Phase;
import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.bench.report.Figure;
import io.rotamq.tools.bench.report.MessageResult;
import io.rotamq.tools.bench.report.Result;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a table works with: brokers, load and Markdown output. A load is given as the arguments of
 * {@code rotamq bench} without the address; N1, N2 and N3 in it stand for a cluster's nodes. It
 * runs in this JVM, so the generator stays warm too.
 */
public final class Harness implements AutoCloseable {
    /** Several runs, so that the code for connects and disconnects is compiled as well. */
    private static final int WARMUP_RUNS = 3;

    private static final String BASELINE = "Baseline";

    public static final RunListener SILENT = new RunListener() {};

    private final MeasureOptions options;
    private final Plan plan;
    private final Path root;
    private final PrintWriter out;
    private final Workspace workspace;
    private final Rivals rivals;
    private final Set<List<Long>> warm = new HashSet<>();
    private final List<String> notes = new ArrayList<>();
    private final StringBuilder markdown = new StringBuilder();
    private boolean failed;

    public Harness(MeasureOptions options, Plan plan, Path root, PrintWriter out)
            throws IOException {
        this.options = options;
        this.plan = plan;
        this.root = root.toAbsolutePath();
        this.out = out;
        workspace = new Workspace(Files.createTempDirectory(options.data, "rotamq-measure-"));
        rivals = new Rivals(workspace, this.root, options.mosquitto, options.nats);
    }

    /** The checkout. */
    public Path root() {
        return root;
    }

    /** Scratch space, and the working directory of child processes. */
    public Path directory() {
        return workspace.directory();
    }

    public int runs() {
        return plan.runs();
    }

    public double warmupSeconds() {
        return plan.warmup();
    }

    public double runSeconds() {
        return plan.duration();
    }

    /** The count times --scale, and a hundredth of that with --quick. */
    public int scaled(int count) {
        return Math.max(1, (int) (count * options.scale) / (options.quick ? 100 : 1));
    }

    /** Whether --rows selects the label. */
    public boolean wants(String label) {
        return plan.rows().matcher(label).find();
    }

    public boolean wantsRivals() {
        return !options.noRivals;
    }

    public Rivals rivals() {
        return rivals;
    }

    /** The build under test. */
    public Build build() {
        BrokerLauncher launcher =
                options.classes
                        ? BrokerLauncher.ofClasses(root, Commands.classPath())
                        : BrokerLauncher.in(root);
        return new Build("RotaMQ", workspace, launcher, options.javaOptions, options.settings);
    }

    /** The build under test, then the baseline if there is one. */
    public List<Build> builds() {
        return options.baseline == null
                ? List.of(build())
                : List.of(
                        build(),
                        new Build(
                                BASELINE,
                                workspace,
                                BrokerLauncher.in(options.baseline),
                                "",
                                List.of()));
    }

    /** The checkout or distribution of one of the {@link #builds()}. */
    public Path folderOf(Build build) {
        return options.baseline != null && build.name().equals(BASELINE)
                ? options.baseline.toAbsolutePath()
                : root;
    }

    /** Starts a standalone broker of each of the {@link #builds()}. The list can be added to. */
    public List<Target> nodePerBuild(String... settings) throws IOException {
        List<Target> nodes = new ArrayList<>();
        for (Build build : builds()) {
            nodes.add(build.node(settings));
        }
        return nodes;
    }

    /** Starts a standalone broker of the build under test. */
    public Node rotamq(String... settings) throws IOException {
        return build().node(settings);
    }

    /** Starts a cluster of the build under test. */
    public Cluster cluster(String... settings) throws IOException {
        return build().cluster(settings);
    }

    public Child spawn(String name, List<String> command) throws IOException {
        return workspace.spawn(name, command);
    }

    /** Runs the load unmeasured, and more briefly on a JVM that is already warm. */
    public void warmUp(Target target, String load) throws IOException {
        warmUp(target, load, 1);
    }

    /** Warms up for a multiple of the usual time. */
    public void warmUp(Target target, String load, int factor) throws IOException {
        double seconds =
                target.isJvm()
                        ? factor * plan.warmup() / WARMUP_RUNS
                        : Math.min(plan.warmup(), 0.5);
        int parts = target.isJvm() && warm.add(target.pids()) ? WARMUP_RUNS : 1;
        progress(target.name() + ": " + load.replaceFirst("(.{100}).+", "$1..."));
        long start = System.nanoTime();
        while (Wait.secondsSince(start) < parts * seconds) {
            Result result = attempt(target, timed(load, seconds), SILENT);
            verify(target, load, result);
            progress("  warm-up: " + result.figures().getFirst().value());
        }
    }

    /**
     * Measures one run. Its errors are noted below the table, and fail it if the broker is RotaMQ.
     */
    public Sample sample(Target target, String load) throws IOException {
        return sample(target, load, SILENT);
    }

    /** The same with a listener, whose work before the measurement is not counted. */
    public Sample sample(Target target, String load, RunListener listener) throws IOException {
        List<Usage> readings = new ArrayList<>();
        RunListener meter =
                new RunListener() {
                    @Override
                    public void entering(Phase phase) throws IOException {
                        listener.entering(phase);
                        if (phase == Phase.MEASURING) {
                            readings.add(Usage.before(target));
                        } else if (phase == Phase.MEASURED) {
                            readings.add(Usage.since(readings.getFirst(), target));
                        }
                    }
                };
        Result result = attempt(target, timed(load, plan.duration()), meter);
        verify(target, load, result);
        Sample sample = new Sample(result, readings.getLast());
        progress(
                "  %s: %s/s, CPU %s, JIT %s s"
                        .formatted(
                                target.name(),
                                cell(sample.rate()),
                                cell(sample.cpu()),
                                cell(sample.usage().jitSeconds())));
        return sample;
    }

    /** Runs a load as given, and notes its errors as {@link #sample} does. */
    public Result run(Target target, String load, RunListener listener) throws IOException {
        Result result = attempt(target, load, listener);
        verify(target, load, result);
        return result;
    }

    /** Publishes so many messages from ten clients, spread over the topics t/0, t/1 and so on. */
    public void fill(Target target, int topics, int messages) throws IOException {
        String load = "share --publishers 10 --topics " + topics + " --messages " + messages;
        progress(load);
        run(target, load, SILENT);
    }

    /** One long run that includes its warm-up, because a fleet stays connected. */
    public MessageResult runFleet(
            Target target, String scenario, double warmupFactor, RunListener listener)
            throws IOException {
        String load =
                "%s --warmup %dms --duration %dms"
                        .formatted(
                                scenario,
                                Math.round(1_000 * plan.warmup() * warmupFactor),
                                Math.round(1_000 * plan.duration() * plan.runs()));
        progress(target.name() + ": " + load);
        return (MessageResult) run(target, load, listener);
    }

    /** Runs a load as given and leaves its errors to the caller. */
    public Result attempt(Target target, String load, RunListener listener) throws IOException {
        String resolved =
                Pattern.compile("(?<=[ ,])N(\\d)\\b")
                        .matcher(load)
                        .replaceAll(node ->
                                target.nodes()
                                        .get(Integer.parseInt(node.group(1)) - 1)
                                        .address()
                                        .toString());
        List<String> words = Commands.words(resolved);
        List<String> prefix =
                words.getFirst().equals("conn") ? List.of() : List.of("--topic-prefix=t");
        return BenchCommand.run(
                Commands.of(
                        words.getFirst(),
                        target.address(),
                        "--timeout=30s",
                        prefix,
                        words.subList(1, words.size())),
                listener);
    }

    /** Notes the errors of a run, as {@link #sample} does. */
    void verify(Target target, String load, Result result) {
        result.errors().forEach(error -> note(target.name() + ", `" + load + "`: " + error));
        failed |= !result.errors().isEmpty() && !target.nodes().isEmpty();
    }

    /** Notes an error that a table has found itself, and fails the table. */
    public void fail(String error) {
        note(error);
        failed = true;
    }

    /** Whether a run against RotaMQ had errors. */
    public boolean hasFailed() {
        return failed;
    }

    public void header(String... titles) {
        print("\n| " + String.join(" | ", titles) + " |\n|" + "---|".repeat(titles.length));
    }

    /** Prints a row. Numbers are rounded, and NaN is an empty cell. */
    public void row(Object... cells) {
        print(Stream.of(cells).map(Harness::cell).collect(Collectors.joining(" | ", "| ", " |")));
    }

    /** Adds a paragraph below the table. */
    public void note(String text) {
        notes.add(text);
    }

    public void progress(String text) {
        System.err.printf("[%tT] %s%n", System.currentTimeMillis(), text);
    }

    @Override
    public void close() {
        notes.forEach(note -> print("\n" + note));
        workspace.close();
    }

    /** All that was printed, which is complete after {@link #close}. */
    public String markdown() {
        return markdown.toString().strip();
    }

    private void print(String line) {
        out.println(line);
        markdown.append(line).append('\n');
    }

    MeasureOptions options() {
        return options;
    }

    /** Without a warm-up inside the run, the broker is idle before and after the measurement. */
    private static String timed(String load, double seconds) {
        return load
                + (load.startsWith("conn")
                        ? " --hold 0"
                        : " --warmup 0 --duration " + Math.round(seconds * 1000) + "ms");
    }

    private static String cell(Object value) {
        if (value instanceof Number number) {
            return Double.isFinite(number.doubleValue()) ? Figure.format(number) : "";
        }
        return value.toString();
    }
}
