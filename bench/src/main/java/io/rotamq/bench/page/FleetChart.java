package io.rotamq.bench.page;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The table of a replicated fleet as an SVG bar chart: a panel per figure, and a group of bars per
 * load. A workload's label is its kind, a comma and its load.
 */
final class FleetChart {
    private static final String TITLE = "Three replicas at a fleet's pace (shorter is better)";
    private static final List<String> PANELS = List.of("PUBACK p50, ms", "PUBACK p99, ms", "Cores");
    private static final int MARGIN = 16;
    private static final int LABEL_WIDTH = 280;
    private static final int PANEL_WIDTH = 190;
    private static final int LONGEST_BAR = 136;
    private static final int LINE = 22;
    private static final int WIDTH = MARGIN + LABEL_WIDTH + PANELS.size() * PANEL_WIDTH;

    /** A figure above this multiple of its panel's median would flatten all other bars. */
    private static final int OUTLIER_FACTOR = 20;

    /** The background is opaque, since a site's theme need not be the system's. */
    private static final String STYLE =
            """
            <style>
              text { font: 13px sans-serif; fill: #1f2328 }
              .heading { font-weight: bold }
              .background { fill: #ffffff }
              .rotamq { fill: #0969da }
              .other { fill: #818b98 }
              @media (prefers-color-scheme: dark) {
                text { fill: #f0f6fc }
                .background { fill: #0d1117 }
                .rotamq { fill: #4493f8 }
              }
            </style>
            """;

    private final List<Row> rows;
    private final List<String> panels;

    FleetChart(List<Row> rows) {
        this.rows = rows;
        panels = PANELS.stream().filter(panel -> scale(rows, panel) > 0).toList();
    }

    /** The text alternative. */
    String description() {
        return "Bar chart of the table below, by load and broker: " + String.join("; ", panels);
    }

    String svg() {
        StringBuilder body = new StringBuilder();
        int y = MARGIN + LINE / 2;
        body.append(text("heading", MARGIN, y, TITLE));
        y += LINE + LINE / 2;
        for (String panel : panels) {
            body.append(text("heading", left(panel), y, panel));
        }
        Map<String, List<Row>> loads =
                rows.stream().collect(groupingBy(FleetChart::load, LinkedHashMap::new, toList()));
        for (Map.Entry<String, List<Row>> load : loads.entrySet()) {
            body.append(text("heading", MARGIN, y, load.getKey()));
            for (Row row : load.getValue()) {
                y += LINE;
                body.append(bars(row, y));
            }
            y += LINE + LINE / 2;
        }
        return """
        <svg xmlns="http://www.w3.org/2000/svg" role="img" width="%1$s" height="%2$s" viewBox="0 0 %1$s %2$s">
        <title>%3$s</title>
        <desc>%4$s</desc>
        %5$s<rect class="background" width="%1$s" height="%2$s" rx="6"/>
        %6$s</svg>
        """
                .formatted(WIDTH, y - MARGIN, TITLE, description(), STYLE, body);
    }

    private String bars(Row row, int y) {
        String broker = row.cell("Broker");
        String kind = row.cell("Workload").replaceFirst(", [^ ]*$", "").toLowerCase(Locale.ROOT);
        StringBuilder bars = new StringBuilder(text("label", MARGIN, y, broker + ", " + kind));
        for (String panel : panels) {
            if (!row.cell(panel).isEmpty()) {
                double share = value(row, panel) / scale(rows, panel);
                int width = Math.clamp(Math.round(LONGEST_BAR * share), 1, LONGEST_BAR);
                bars.append(
                        "<rect class=\"%s\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"14\"/>\n"
                                .formatted(
                                        broker.equals("RotaMQ") ? "rotamq" : "other",
                                        left(panel),
                                        y - 12,
                                        width));
                if (share > 1) {
                    bars.append(gap(left(panel) + width - 20, y));
                }
                bars.append(text("value", left(panel) + width + 6, y, row.cell(panel)));
            }
        }
        return bars.toString();
    }

    private int left(String panel) {
        return MARGIN + LABEL_WIDTH + panels.indexOf(panel) * PANEL_WIDTH;
    }

    private static String load(Row row) {
        return row.cell("Workload").replaceFirst(".*, ", "");
    }

    /** Marks a bar as shorter than its figure. */
    private static String gap(int x, int y) {
        return "<path class=\"background\" d=\"M%s %s l6 -16 h6 l-6 16 z\"/>\n".formatted(x, y + 3);
    }

    /** The largest figure of the panel that is no outlier, or 0 if it has none. */
    private static double scale(List<Row> rows, String panel) {
        double[] values =
                rows.stream()
                        .mapToDouble(row -> value(row, panel))
                        .filter(value -> value > 0)
                        .sorted()
                        .toArray();
        return Arrays.stream(values)
                .filter(value -> value <= OUTLIER_FACTOR * values[values.length / 2])
                .max()
                .orElse(0);
    }

    private static double value(Row row, String panel) {
        return row.cell(panel).isEmpty() ? 0 : Double.parseDouble(row.cell(panel).replace(",", ""));
    }

    private static String text(String style, int x, int y, String text) {
        return "<text class=\"%s\" x=\"%s\" y=\"%s\">%s</text>\n"
                .formatted(style, x, y, text.replace("&", "&amp;").replace("<", "&lt;"));
    }
}
