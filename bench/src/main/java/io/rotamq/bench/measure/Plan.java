package io.rotamq.bench.measure;

import java.util.regex.Pattern;

/**
 * How long a table measures, and which of its rows.
 *
 * @param warmup seconds for a JVM's first workload
 * @param duration seconds of one run
 * @param rows selects the labels that contain a match
 */
public record Plan(double warmup, int runs, double duration, Pattern rows) {
    /** Three runs of every row. */
    public static Plan of(double warmup, double duration) {
        return new Plan(warmup, 3, duration, Pattern.compile(""));
    }

    public Plan withRows(String regex) {
        return new Plan(warmup, runs, duration, Pattern.compile(regex));
    }
}
