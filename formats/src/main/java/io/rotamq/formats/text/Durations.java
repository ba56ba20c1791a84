package io.rotamq.formats.text;

import java.util.List;

/** Durations for people to read. */
public final class Durations {
    private static final long DAY = 86_400_000;
    private static final List<Unit> UNITS =
            List.of(
                    new Unit(DAY, "day", "d"),
                    new Unit(3_600_000, "hour", "h"),
                    new Unit(60_000, "minute", "m"),
                    new Unit(1_000, "second", "s"),
                    new Unit(1, "millisecond", "ms"));

    private record Unit(long millis, String name, String symbol) {}

    private Durations() {}

    /** Exactly, as in "90 minutes". One day is "24 hours". */
    public static String exact(long millis) {
        Unit unit =
                UNITS.stream()
                        .filter(each -> millis % each.millis() == 0)
                        .filter(each -> each.millis() < DAY || millis > DAY)
                        .findFirst()
                        .orElseThrow();
        return words(millis / unit.millis(), unit);
    }

    /** Rounded down to a unit of which there are at least two, as in "51 seconds". */
    public static String rough(long millis) {
        Unit unit = unitOf(millis);
        return words(millis / unit.millis(), unit);
    }

    /** The same for a table, as in "51s". */
    public static String brief(long millis) {
        Unit unit = unitOf(millis);
        return millis / unit.millis() + unit.symbol();
    }

    private static Unit unitOf(long millis) {
        return UNITS.stream()
                .filter(each -> millis >= 2 * each.millis())
                .findFirst()
                .orElse(UNITS.getLast());
    }

    private static String words(long count, Unit unit) {
        return count + " " + unit.name() + (count == 1 ? "" : "s");
    }
}
