package io.rotamq.bench.measure;

import io.rotamq.bench.process.Node;
import io.rotamq.launcher.Wait;
import io.rotamq.tools.bench.load.Phase;
import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.bench.report.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Measures a small difference in CPU per operation. Two sides take many short turns, and each pair
 * of turns gives one ratio, so that drift cancels and the ratios show their own uncertainty.
 */
public final class PairedRuns {
    /** How long a turn should take. */
    public static final int RUN_MILLIS = 200;

    /** A broker and its load, as {@link Harness#run} takes it. */
    public record Side(Node node, String load) {}

    private record Pair(double first, double second) {
        double change() {
            return 100 * (second / first - 1);
        }
    }

    private PairedRuns() {}

    /** Prints a row: the two labels, each side's CPU, the median change and its 95 % interval. */
    public static void compare(
            Harness harness, String label, String compared, Side first, Side second)
            throws IOException {
        harness.progress(label + ": " + compared);
        long start = System.nanoTime();
        while (Wait.secondsSince(start) < harness.warmupSeconds()) {
            cpu(harness, first);
            cpu(harness, second);
        }
        List<Pair> pairs = new ArrayList<>();
        start = System.nanoTime();
        do {
            // Each side goes first in every other pair.
            pairs.add(new Pair(cpu(harness, first), cpu(harness, second)));
            double earlier = cpu(harness, second);
            pairs.add(new Pair(cpu(harness, first), earlier));
            harness.progress(
                    "  "
                            + pairs.size()
                            + " pairs: "
                            + signed(Sample.median(pairs, Pair::change))
                            + " %");
        } while (Wait.secondsSince(start) < harness.runs() * harness.runSeconds());
        harness.row(
                label,
                compared,
                Sample.median(pairs, Pair::first),
                Sample.median(pairs, Pair::second),
                signed(Sample.median(pairs, Pair::change)),
                interval(pairs));
    }

    /** The sign test's interval for the median. It needs six pairs. */
    private static String interval(List<Pair> pairs) {
        double[] sorted = pairs.stream().mapToDouble(Pair::change).sorted().toArray();
        int outside =
                Math.max(0, (int) ((sorted.length - 1) / 2.0 - 0.98 * Math.sqrt(sorted.length)));
        return sorted.length < 6
                ? ""
                : signed(sorted[outside]) + " to " + signed(sorted[sorted.length - 1 - outside]);
    }

    private static String signed(double percent) {
        return String.format(Locale.ROOT, "%+.1f", percent);
    }

    /** Microseconds per operation in one turn. */
    private static double cpu(Harness harness, Side side) throws IOException {
        List<Double> readings = new ArrayList<>();
        Result result =
                harness.run(
                        side.node(),
                        side.load(),
                        new RunListener() {
                            @Override
                            public void entering(Phase phase) throws IOException {
                                if (phase == Phase.MEASURING || phase == Phase.MEASURED) {
                                    readings.add(cpuSeconds(side.node()));
                                }
                            }
                        });
        harness.verify(side.node(), side.load(), result);
        return new Sample(
                        result,
                        new Usage(readings.getLast() - readings.getFirst(), 0, Double.NaN, 0))
                .cpu();
    }

    /** Without the JIT compiler. From schedstat, as the ticks of {@link Usage} are too coarse. */
    private static double cpuSeconds(Node node) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + node.process().pid(), "task"))) {
            return threads.mapToLong(PairedRuns::nanos).sum() / 1e9;
        }
    }

    private static long nanos(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).contains("CompilerThre")
                    ? 0
                    : Long.parseLong(
                            Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
        } catch (IOException _) {
            return 0; // the thread has ended
        }
    }
}
