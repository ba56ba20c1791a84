package io.rotamq.manual;

import java.util.List;

/** Masks the parts of a command's output that differ from run to run. */
final class Output {
    private record Mask(String regex, String replacement) {}

    /** Applied in this order. */
    private static final List<Mask> MASKS =
            List.of(
                    // A column is as wide as its widest cell.
                    new Mask("[ \t]+", " "),
                    new Mask("(?m) $", ""),
                    // A page leaves out the empty line with which psql ends.
                    new Mask("\n+\\z", "\n"),
                    new Mask("RotaMQ \\S+ ready", "RotaMQ VERSION ready"),
                    new Mask("(127\\.0\\.0\\.1:|port )\\d+", "$1PORT"),
                    new Mask("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "TIME"),
                    new Mask("work-\\p{XDigit}{16}", "WORKER"),
                    new Mask("\\(r\\p{XDigit}{12}\\)", "(ACCESS RULE)"),
                    // A job's id keeps its partition and offset.
                    new Mask("\\b\\d{13,16}(-\\d+-\\d+)", "STREAM$1"),
                    // A failing job's attempts, how long it has been failing, and its next try.
                    new Mask(
                            "(?m)^(STREAM\\S+ \\S+) \\d+ \\d\\w+ (in \\w+|now|running)",
                            "$1 ATTEMPTS"),
                    // pg_ctl prints a dot for each second that it waits.
                    new Mask("\\.{3,} done", "... done"));

    private Output() {}

    static String masked(String output) {
        String masked = output;
        for (Mask mask : MASKS) {
            masked = masked.replaceAll(mask.regex(), mask.replacement());
        }
        return masked;
    }
}
