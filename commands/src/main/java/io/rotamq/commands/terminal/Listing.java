package io.rotamq.commands.terminal;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Prints a table within {@link #WIDTH} characters. If it is wider, the optional columns are left
 * out. If it is still wider, the columns of free text go below their row, and then the longest
 * cells are cut.
 */
public final class Listing {
    static final int WIDTH = 100;
    private static final int SHORTEST_CUT = 12;
    private static final int LINES_OF_TEXT = 3;
    private static final String INDENT = "  ";
    private static final String ELLIPSIS = "...";

    private final boolean wide;
    private List<String> optional = List.of();
    private List<String> freeText = List.of();

    /** A wide listing prints every column whole. */
    public Listing(boolean wide) {
        this.wide = wide;
    }

    public Listing optional(String... titles) {
        optional = List.of(titles);
        return this;
    }

    public Listing freeText(String... titles) {
        freeText = List.of(titles);
        return this;
    }

    public void print(Table table, PrintWriter out) {
        if (wide) {
            table.print(out);
            return;
        }
        List<String> titles = table.rows().getFirst();
        int[] widths = table.widths();
        List<Integer> shown = new ArrayList<>(IntStream.range(0, widths.length).boxed().toList());
        List<Integer> below = new ArrayList<>();
        if (excess(shown, widths) > 0) {
            shown.removeIf(column -> optional.contains(titles.get(column)));
        }
        if (excess(shown, widths) > 0) {
            shown.stream().filter(each -> freeText.contains(titles.get(each))).forEach(below::add);
            shown.removeAll(below);
        }
        narrow(shown, widths, titles);
        out.println(line(titles, shown, widths));
        for (List<String> row : table.rows().subList(1, table.rows().size())) {
            out.println(line(row, shown, widths));
            below.forEach(column -> printBelow(titles.get(column), row.get(column), out));
        }
    }

    private static int excess(List<Integer> columns, int[] widths) {
        return columns.stream().mapToInt(each -> widths[each] + Table.GAP).sum()
                - Table.GAP
                - WIDTH;
    }

    /** The first column is cut last, because it has what the next command takes as an argument. */
    private static void narrow(List<Integer> columns, int[] widths, List<String> titles) {
        for (int excess = excess(columns, widths); excess > 0; excess--) {
            int widest =
                    columns.stream()
                            .filter(each -> widths[each] > SHORTEST_CUT)
                            .filter(each -> widths[each] > titles.get(each).length())
                            .max(Comparator.comparingInt(each -> each == 0 ? 0 : widths[each]))
                            .orElse(-1);
            if (widest < 0) {
                return;
            }
            widths[widest]--;
        }
    }

    private static String line(List<String> row, List<Integer> columns, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int column : columns) {
            String cell = cut(row.get(column), widths[column]);
            line.append(cell).repeat(' ', widths[column] - cell.length() + Table.GAP);
        }
        return line.toString().stripTrailing();
    }

    private static void printBelow(String title, String text, PrintWriter out) {
        if (text.isEmpty() || text.equals("-")) {
            return;
        }
        String indent = INDENT;
        String rest = title.toLowerCase(Locale.ROOT) + ": " + text;
        for (int line = 1;
                line < LINES_OF_TEXT && indent.length() + rest.length() > WIDTH;
                line++) {
            int room = WIDTH - indent.length();
            int space = rest.lastIndexOf(' ', room);
            int end = space > room / 2 ? space : boundary(rest, room);
            out.println(indent + rest.substring(0, end));
            rest = rest.substring(end).stripLeading();
            indent = INDENT + INDENT;
        }
        out.println(indent + cut(rest, WIDTH - indent.length()));
    }

    private static String cut(String text, int width) {
        return text.length() <= width
                ? text
                : text.substring(0, boundary(text, width - ELLIPSIS.length())) + ELLIPSIS;
    }

    private static int boundary(String text, int index) {
        return Character.isLowSurrogate(text.charAt(index)) ? index - 1 : index;
    }
}
