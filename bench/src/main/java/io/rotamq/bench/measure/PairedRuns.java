package io.rotamq.bench.measure;

import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.load.Phase;
import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.bench.report.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;

/**
 * Measures a small difference in CPU per operation. Two sides take many short turns, and each pair
 * of figures gives one ratio, so that drift cancels and the ratios show their own uncertainty.
 */
public final class PairedRuns {
    /** How long a turn should take. */
    public static final int RUN_MILLIS = 60;

    private static final int PAIRS_PER_ROUND = 4;

    /** A broker and its load, as {@link Harness#attempt} takes it. */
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
            round(harness, first, second);
        }
        List<Pair> pairs = new ArrayList<>();
        start = System.nanoTime();
        do {
            pairs.addAll(round(harness, first, second));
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

    /** A pair is four turns, in which each side follows itself once and the other side once. */
    private static List<Pair> round(Harness harness, Side first, Side second) throws IOException {
        List<Side> order = new ArrayList<>();
        while (order.size() < 4 * harness.scaled(PAIRS_PER_ROUND)) {
            order.addAll(List.of(first, second, second, first));
        }
        List<Sample> samples = new ArrayList<>();
        if (first.load().startsWith("conn")) {
            for (Side side : order) {
                samples.add(turn(harness, side, 0, new Phaser(1)));
            }
        } else {
            samples.addAll(queuedTurns(harness, order));
        }
        List<Pair> pairs = new ArrayList<>();
        for (int i = 0; i < order.size(); i++) {
            harness.verify(order.get(i).node(), order.get(i).load(), samples.get(i).result());
        }
        for (int i = 0; i < order.size(); i += 4) {
            pairs.add(
                    new Pair(
                            (samples.get(i).cpu() + samples.get(i + 3).cpu()) / 2,
                            (samples.get(i + 1).cpu() + samples.get(i + 2).cpu()) / 2));
        }
        return pairs;
    }

    /** A run idles far longer than it publishes, so all connect first and then publish in turn. */
    private static List<Sample> queuedTurns(Harness harness, List<Side> order) throws IOException {
        Phaser turns = new Phaser(order.size());
        List<Callable<Sample>> runs = new ArrayList<>();
        for (Side side : order) {
            int place = runs.size();
            Side own = new Side(side.node(), side.load() + " --topic-prefix t" + place);
            runs.add(() -> turn(harness, own, place, turns));
        }
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Sample> samples = new ArrayList<>();
            for (Future<Sample> run : threads.invokeAll(runs)) {
                samples.add(run.get());
            }
            return samples;
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    /** Measures in the phase after its place, and disconnects after the last turn. */
    private static Sample turn(Harness harness, Side side, int place, Phaser turns)
            throws IOException {
        int parties = turns.getRegisteredParties();
        List<Double> readings = new ArrayList<>();
        RunListener listener =
                new RunListener() {
                    @Override
                    public void entering(Phase phase) throws IOException {
                        if (phase == Phase.MEASURING) {
                            advance(turns, place + 1);
                            readings.add(cpuSeconds(side.node()));
                        } else if (phase == Phase.MEASURED) {
                            readings.add(cpuSeconds(side.node()));
                            advance(turns, parties - place);
                        }
                    }
                };
        try {
            Result result = harness.attempt(side.node(), side.load(), listener);
            return new Sample(
                    result,
                    new Usage(readings.getLast() - readings.getFirst(), 0, Double.NaN, 0, 0));
        } finally {
            turns.forceTermination(); // after a failure, the others must not wait for this run
        }
    }

    private static void advance(Phaser turns, int phases) {
        for (int i = 0; i < phases; i++) {
            turns.arriveAndAwaitAdvance();
        }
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
