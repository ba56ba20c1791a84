package io.rotamq.commands.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class ListingTest {
    private static final WidthOption NARROW = new WidthOption();
    private static final WidthOption WIDE =
            CommandLine.populateCommand(new WidthOption(), "--wide");

    @Test
    void listsGroupsInAHundredCharactersAndTheRestWhenWide() {
        JsonNode groups =
                json(
                        """
                        {"items": [{"share": "billing", "filter": "%s/#", "strategy": "key_shared",
                          "members": 2, "connected": 1, "waiting": {"messages": 437},
                          "stream": "orders"}]}
                        """
                                .formatted("long/".repeat(30)));

        assertThat(lines(out -> GroupTables.list(groups, NARROW, out)))
                .allMatch(line -> line.length() <= 100)
                .anyMatch(line ->
                        line.matches("billing +long/\\S+\\.\\.\\. +key_shared +2 +1 +437 .*"));
        assertThat(String.join("\n", lines(out -> GroupTables.list(groups, WIDE, out))))
                .contains("long/".repeat(30), "REDISPATCHED", "orders");
    }

    @Test
    void roundsTheTimesOfAGroup() {
        JsonNode group =
                json(
                        """
                        {"share": "g", "filter": "t", "stream": "g",
                         "scale": {"job-seconds": 0.57175, "oldest-job-seconds": 124.524},
                         "members": [{"client-id": "work-0123456789abcdef", "node": "local",
                           "connected": true, "remote-address": "192.168.100.100:58694",
                           "in-flight": 1, "longest-running-seconds": 3.14159}],
                         "jobs": [{"client-id": "w", "running-seconds": 12.3456}]}
                        """);

        List<String> lines = lines(out -> GroupTables.group(group, false, NARROW, out));

        assertThat(lines).allMatch(line -> line.length() <= 100);
        assertThat(String.join("\n", lines))
                .containsPattern("job time +572ms")
                .containsPattern("oldest job +2m 5s")
                .contains("3.14s", "work-0123456789abcdef")
                .endsWith(" 12.3s");
    }

    @Test
    void countsAJobThatIsTriedAgainOnce() {
        JsonNode page =
                json(
                        """
                        {"items": [], "counts":
                          {"backlog": 1, "waiting": 0, "running": 1, "failing": 1, "retrying": 1}}
                        """);

        assertThat(lines(out -> JobTables.list(page, "", NARROW, out)))
                .containsExactly(
                        "Listed 0. The backlog is 1: 0 waiting, 0 running, 1 failing (1 being"
                                + " tried again).");
    }

    @Test
    void putsALongErrorBelowItsRowAndKeepsTheIdWhole() {
        String id = "1798656242784-1000-123456789012";
        Table table = new Table("ID", "KEY", "LAST ERROR");
        table.add(id, "😀".repeat(120), "word ".repeat(25) + "refused");
        table.add("2", "short", "-");

        List<String> lines =
                lines(out -> NARROW.listing().freeText("LAST ERROR").print(table, out));

        assertThat(lines).hasSize(5).allMatch(line -> line.length() <= 100);
        assertThat(lines.get(1)).startsWith(id + "  ").endsWith("😀...");
        assertThat(lines.get(2)).startsWith("  last error: word");
        assertThat(lines.get(3)).endsWith("word refused");
    }

    @Test
    void leavesNothingOutOfATableThatFits() {
        Table table = new Table("A", "B", "C");
        table.add(1, 2, 3);

        assertThat(lines(out -> NARROW.listing().optional("B").freeText("C").print(table, out)))
                .containsExactly("A  B  C", "1  2  3");
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }

    private static List<String> lines(Consumer<PrintWriter> printer) {
        StringWriter text = new StringWriter();
        printer.accept(new PrintWriter(text, true));
        return text.toString().lines().toList();
    }
}
