package io.rotamq.commands.terminal;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A text table with aligned columns. Control characters are escaped, because client-supplied text
 * such as an identifier could otherwise control the terminal.
 */
public final class Table {
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    static final int GAP = 2;

    private final List<List<String>> rows = new ArrayList<>();

    public Table(String... titles) {
        add((Object[]) titles);
    }

    public void add(Object... cells) {
        List<String> row = new ArrayList<>();
        for (Object cell : cells) {
            row.add(escapeControls(cell.toString()));
        }
        rows.add(row);
    }

    /** The titles, and then the rows. */
    List<List<String>> rows() {
        return rows;
    }

    int[] widths() {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        return widths;
    }

    public void print(PrintWriter out) {
        int[] widths = widths();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(row.get(i)).repeat(' ', widths[i] - row.get(i).length() + GAP);
            }
            out.println(line.toString().stripTrailing());
        }
    }

    /** Escapes control, format and line separator characters as JSON would. */
    public static String escapeControls(String text) {
        return UNPRINTABLE
                .matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(escaped(match.group())));
    }

    private static String escaped(String character) {
        return character.chars().mapToObj("\\u%04x"::formatted).collect(Collectors.joining());
    }
}
