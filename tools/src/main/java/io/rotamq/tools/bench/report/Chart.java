package io.rotamq.tools.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A line chart over time, in the coordinates of the template's SVG plot area.
 *
 * @param warmupWidth the width of the shaded warm-up
 */
public record Chart(
        String title, List<Line> lines, List<Tick> xTicks, List<Tick> yTicks, long warmupWidth) {
    private static final int WIDTH = 800;
    private static final int HEIGHT = 200;

    /** A polyline; its index selects the colour. */
    public record Line(int index, String name, String points) {}

    /** A labelled position on an axis. */
    public record Tick(long position, String label) {}

    /** A value of each interval; NaN where there is none. */
    record Series(String name, ToDoubleFunction<Interval> value) {}

    /** An axis from 0 with steps of 1, 2 or 5 times a power of ten. */
    private record Axis(double step, int steps, int from, int to) {
        static Axis covering(DoubleStream values, int from, int to) {
            double max = values.filter(value -> value > 0).max().orElse(1);
            double power = Math.pow(10, Math.floor(Math.log10(max / 5)));
            double step =
                    DoubleStream.of(1, 2, 5)
                                    .filter(factor -> factor * power * 5 >= max)
                                    .findFirst()
                                    .orElse(10)
                            * power;
            return new Axis(step, (int) Math.ceil(max / step), from, to);
        }

        long position(double value) {
            return Math.round(from + (to - from) * value / (step * steps));
        }

        List<Tick> ticks() {
            return IntStream.rangeClosed(0, steps)
                    .mapToObj(i ->
                            new Tick(
                                    position(i * step),
                                    Figure.format(i * step).replaceFirst("\\.0+$", "")))
                    .toList();
        }
    }

    static Chart ofLatency(String title, List<Interval> timeline) {
        return of(
                title,
                timeline,
                percentile("p50", Latency::p50),
                percentile("p99", Latency::p99),
                percentile("max", Latency::max));
    }

    static Chart of(String title, List<Interval> timeline, Series... series) {
        Axis x = Axis.covering(timeline.stream().mapToDouble(Interval::second), 0, WIDTH);
        Axis y =
                Axis.covering(
                        Stream.of(series)
                                .flatMapToDouble(
                                        each -> timeline.stream().mapToDouble(each.value())),
                        HEIGHT,
                        0);
        List<Line> lines = new ArrayList<>();
        for (Series each : series) {
            String points =
                    timeline.stream()
                            .filter(at -> !Double.isNaN(each.value().applyAsDouble(at)))
                            .map(at ->
                                    x.position(at.second())
                                            + ","
                                            + y.position(each.value().applyAsDouble(at)))
                            .collect(Collectors.joining(" "));
            // A lone point is drawn only as a segment of length zero.
            lines.add(
                    new Line(
                            lines.size(),
                            each.name(),
                            points.contains(" ") ? points : points + " " + points));
        }
        double warmup =
                timeline.stream()
                        .filter(at -> at.phase().equals("warmup"))
                        .mapToDouble(Interval::second)
                        .max()
                        .orElse(0);
        return new Chart(title, lines, x.ticks(), y.ticks(), x.position(warmup));
    }

    private static Series percentile(String name, ToDoubleFunction<Latency> value) {
        return new Series(
                name,
                at ->
                        at.latencyMs().samples() == 0
                                ? Double.NaN
                                : value.applyAsDouble(at.latencyMs()));
    }
}
