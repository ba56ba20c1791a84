package io.rotamq.bench.page;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The performance page of a checkout, and the README's figures.
 *
 * <p>The page's generated blocks lie between the comments {@code measure NAME} and {@code end}.
 * NAME is a table, "machine" or "chart". The README quotes a figure as a link to the page whose
 * title names a cell: the first cells of its row, then its column, separated by semicolons.
 */
public record Manual(Path root, String machine) {
    public static final String PAGE = "docs/reference/performance.md";
    static final String CHART = "performance.svg";
    static final String NOT_MEASURED = "Not measured on this machine.";

    private static final String MACHINE_BLOCK = "machine";
    private static final String CHART_BLOCK = "chart";
    private static final String CHARTED_TABLE = "replicated-fleet";

    /**
     * Tables that compare only their own rows, and so can come from another machine than the page.
     */
    private static final Set<String> WITH_OWN_MACHINE =
            Set.of(
                    "job-queues",
                    "pool-wait",
                    "pool-backlog",
                    "pool-rate",
                    "reconnect",
                    "slow-leader",
                    "drain");

    private static final Pattern BLOCK =
            Pattern.compile("<!-- measure (\\S+) -->([^<]*+(?:<(?!!--)[^<]*+)*+)<!-- end -->");
    private static final Pattern QUOTE =
            Pattern.compile("\\[[^\\[\\]]*](\\(" + Pattern.quote(PAGE) + "\\S* \"([^\"]+)\"\\))");

    /** Throws IllegalArgumentException unless the table can be written. */
    public void requirePlaceFor(String table) throws IOException {
        Path page = root.resolve(PAGE);
        if (!Files.isWritable(page)) {
            throw new IllegalArgumentException("--write: cannot write " + page);
        }
        if (!blocks(Files.readString(page)).containsKey(table)) {
            throw new IllegalArgumentException(
                    "--write: %s has no lines <!-- measure %s --> and <!-- end -->"
                            .formatted(PAGE, table));
        }
    }

    /**
     * Replaces a table and all that is derived from it. Tables from another machine are removed,
     * since their figures cannot be compared with the new ones. A table that names its own machine
     * neither removes others nor is removed.
     *
     * @return what to tell the user
     */
    public List<String> write(String table, String markdown, String command) throws IOException {
        List<String> messages = new ArrayList<>();
        Path page = root.resolve(PAGE);
        String text = Files.readString(page);
        Map<String, String> blocks = blocks(text);
        String source = "From `" + command + "`.";
        if (WITH_OWN_MACHINE.contains(table)) {
            source += " " + machine;
        } else if (!machine.equals(blocks.get(MACHINE_BLOCK))) {
            messages.add("the page described another machine, so its other tables were removed");
            blocks.replaceAll((name, old) -> WITH_OWN_MACHINE.contains(name) ? old : NOT_MEASURED);
            blocks.put(MACHINE_BLOCK, machine);
        }
        blocks.put(table, markdown + "\n\n" + source);
        blocks.put(
                CHART_BLOCK,
                draw(
                        Row.parse(blocks.getOrDefault(CHARTED_TABLE, "")),
                        page.resolveSibling(CHART)));
        text =
                BLOCK.matcher(text)
                        .replaceAll(block ->
                                Matcher.quoteReplacement(
                                        "<!-- measure %s -->\n\n%s\n\n<!-- end -->"
                                                .formatted(
                                                        block.group(1),
                                                        blocks.get(block.group(1)))));
        Files.writeString(page, text);
        messages.add("wrote " + table + " to " + PAGE);

        Path readme = root.resolve("README.md");
        Files.writeString(readme, requote(Files.readString(readme), text, messages));
        return messages;
    }

    /**
     * The README with the page's figures; one that the page lacks becomes "?" and adds a message.
     */
    static String requote(String readme, String page, List<String> messages) {
        List<Row> rows = Row.parse(page);
        return QUOTE.matcher(readme)
                .replaceAll(quote ->
                        Matcher.quoteReplacement(
                                "[" + figure(quote, rows, messages) + "]" + quote.group(1)));
    }

    /** The text of each block, in the order of the page. */
    static Map<String, String> blocks(String page) {
        Map<String, String> blocks = new LinkedHashMap<>();
        BLOCK.matcher(page)
                .results()
                .forEach(block -> blocks.put(block.group(1), block.group(2).strip()));
        return blocks;
    }

    private static String figure(MatchResult quote, List<Row> rows, List<String> messages) {
        List<String> path = List.of(quote.group(2).split("; ", -1));
        List<String> found =
                rows.stream()
                        .filter(row -> row.startsWith(path.subList(0, path.size() - 1)))
                        .map(row -> row.cell(path.getLast()))
                        .filter(cell -> !cell.isEmpty())
                        .toList();
        if (found.size() != 1) {
            messages.add(
                    "README.md quotes \"%s\", which matches %d cells of the page"
                            .formatted(quote.group(2), found.size()));
            return "?";
        }
        return found.getFirst();
    }

    /** Returns the Markdown that shows the chart. */
    private static String draw(List<Row> rows, Path file) throws IOException {
        if (rows.isEmpty()) {
            Files.deleteIfExists(file);
            return NOT_MEASURED;
        }
        FleetChart chart = new FleetChart(rows);
        Files.writeString(file, chart.svg());
        return "![" + chart.description() + "](" + CHART + ")";
    }
}
