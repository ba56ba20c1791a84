package io.rotamq.bench.page;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A row of a Markdown table, with the titles of its columns. */
record Row(List<String> titles, List<String> cells) {
    /** The rows of all tables in the text. */
    static List<Row> parse(String markdown) {
        List<Row> rows = new ArrayList<>();
        List<String> titles = List.of();
        for (String line : markdown.lines().toList()) {
            if (!line.startsWith("|")) {
                titles = List.of();
            } else if (titles.isEmpty()) {
                titles = split(line);
            } else if (!line.startsWith("|-")) {
                rows.add(new Row(titles, split(line)));
            }
        }
        return rows;
    }

    /** Empty if the table has no such column. */
    String cell(String title) {
        return titles.contains(title) ? cells.get(titles.indexOf(title)) : "";
    }

    /** Whether the row begins with these cells. A version after a broker's name is ignored. */
    boolean startsWith(List<String> labels) {
        return labels.size() <= cells.size()
                && IntStream.range(0, labels.size())
                        .allMatch(i -> isLabelled(cells.get(i), labels.get(i)));
    }

    private static boolean isLabelled(String cell, String label) {
        return cell.equals(label) || cell.replaceFirst(" \\d+\\.[\\d.]+(?=,|$)", "").equals(label);
    }

    private static List<String> split(String line) {
        return Stream.of(line.substring(1, line.lastIndexOf('|')).split("\\|", -1))
                .map(String::strip)
                .toList();
    }
}
