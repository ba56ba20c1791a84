package io.rotamq.config.parser;

import io.rotamq.formats.text.Tokens;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Suggests known names for a misspelt one. */
public final class Suggestions {
    private static final int MAX_SUGGESTIONS = 3;

    private Suggestions() {}

    /** {@code "; did you mean mqtt.port?"}, or empty if no name is similar. */
    public static String suggestion(String name, Collection<String> known) {
        List<String> similar = similar(name, known);
        return similar.isEmpty() ? "" : "; did you mean " + String.join(" or ", similar) + "?";
    }

    private static List<String> similar(String name, Collection<String> known) {
        String wanted = Tokens.fold(Tokens.abbreviate(name));
        int tolerance = Math.max(1, wanted.length() / 5);
        record Candidate(String name, int distance) {}
        List<Candidate> candidates =
                known.stream()
                        .map(key -> new Candidate(key, distance(wanted, Tokens.fold(key))))
                        .sorted(Comparator.comparingInt(Candidate::distance))
                        .toList();
        List<String> similar =
                candidates.stream()
                        .filter(candidate -> candidate.distance() <= tolerance)
                        .limit(MAX_SUGGESTIONS)
                        .map(Candidate::name)
                        .toList();
        return similar.isEmpty() ? sameLastPart(wanted, known) : similar;
    }

    /** Finds the key in another section, as for {@code port} or {@code mqtt.backlog.max-bytes}. */
    private static List<String> sameLastPart(String wanted, Collection<String> known) {
        return known.stream()
                .filter(key ->
                        Tokens.fold(key.substring(key.lastIndexOf('.') + 1))
                                .equals(lastPart(wanted)))
                .limit(MAX_SUGGESTIONS)
                .toList();
    }

    private static String lastPart(String plain) {
        return plain.substring(plain.lastIndexOf('.') + 1);
    }

    /** The edit distance: insertions, deletions, substitutions and adjacent transpositions. */
    private static int distance(String a, String b) {
        int[] beforeLast = new int[b.length() + 1];
        int[] last = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            last[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int[] row = new int[b.length() + 1];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                boolean same = a.charAt(i - 1) == b.charAt(j - 1);
                row[j] = Math.min(Math.min(row[j - 1], last[j]) + 1, last[j - 1] + (same ? 0 : 1));
                if (swapped(a, b, i, j)) {
                    row[j] = Math.min(row[j], beforeLast[j - 2] + 1);
                }
            }
            beforeLast = last;
            last = row;
        }
        return last[b.length()];
    }

    private static boolean swapped(String a, String b, int i, int j) {
        return i > 1
                && j > 1
                && a.charAt(i - 1) == b.charAt(j - 2)
                && a.charAt(i - 2) == b.charAt(j - 1);
    }
}
