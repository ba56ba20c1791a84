package io.rotamq.tools.qualify.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Lays out a check's deliveries and client events as rows on one time axis, for the template. */
record Timeline(String from, String to, List<Row> rows, boolean expanded) {
    private static final int MAX_EXPANDED_ROWS = 40;

    /** A delivery if {@code trace} is present, otherwise a client event. */
    record Row(
            long micros,
            String client,
            String label,
            @Nullable RecordTrace trace,
            List<Step> steps) {}

    /** A step's time in milliseconds, and the bar that leads to it in percent of the axis. */
    record Step(String name, boolean visible, String millis, String left, String width) {}

    static Timeline of(CheckResult check) {
        // The axis spans the deliveries: connecting and subscribing would take most of its width.
        var span =
                check.records().stream()
                        .flatMap(trace -> times(trace).stream())
                        .filter(Objects::nonNull)
                        .mapToLong(Long::longValue)
                        .summaryStatistics();
        Axis axis = span.getCount() == 0 ? new Axis(0, 0) : new Axis(span.getMin(), span.getMax());
        List<Row> rows = new ArrayList<>();
        for (RecordTrace trace : check.records()) {
            rows.add(
                    new Row(
                            trace.receivedMicros(),
                            trace.worker(),
                            trace.eventId(),
                            trace,
                            steps(trace, axis)));
        }
        for (ClientEvent event : check.events()) {
            rows.add(
                    new Row(
                            event.micros(),
                            event.client(),
                            event.event(),
                            null,
                            List.of(axis.step("event", event.micros(), event.micros()))));
        }
        rows.sort(Comparator.comparingLong(Row::micros));
        return new Timeline(
                decimal(axis.from / 1e3),
                decimal(axis.to / 1e3),
                rows,
                rows.size() <= MAX_EXPANDED_ROWS || check.finding().verdict() == Verdict.VIOLATES);
    }

    private static List<@Nullable Long> times(RecordTrace trace) {
        return Arrays.asList(
                trace.receivedMicros(),
                trace.preparedMicros(),
                trace.committedMicros(),
                trace.acknowledgedMicros());
    }

    private static List<Step> steps(RecordTrace trace, Axis axis) {
        List<String> names = List.of("received", "prepared", "committed", "acknowledged");
        List<Step> steps = new ArrayList<>();
        long previous = trace.receivedMicros();
        for (Long time : times(trace)) {
            String name = names.get(steps.size());
            if (time == null) {
                steps.add(new Step(name, false, "", "", ""));
            } else {
                // A parked record is acknowledged before it is committed.
                steps.add(axis.step(name, Math.min(previous, time), time));
                previous = time;
            }
        }
        return steps;
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }

    private record Axis(long from, long to) {
        Step step(String name, long start, long end) {
            double scale = 100.0 / Math.max(1, to - from);
            return new Step(
                    name,
                    start >= from && end <= to,
                    decimal(end / 1e3),
                    decimal((start - from) * scale),
                    decimal((end - start) * scale));
        }
    }
}
