package io.rotamq.bench.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.NodeList;

class ManualTest {
    private static final String FLEET =
            """
            | Workload | Broker | Cores | PUBACK p50, ms | PUBACK p99, ms |
            |---|---|---|---|---|
            | Stream, 300/s | RotaMQ | 0.50 | 4.00 | 1,000 |
            | Stream, idle | RotaMQ | 0.25 |  |  |
            | Session, 300/s | A&B <MQ> 2.9.10 | 1.00 | 1.00 | 500 |\
            """;
    private static final String CLEAN = "| Workload | Rate, /s |\n|---|---|\n| `$share` | 7 |";

    @TempDir Path root;
    private Path page;
    private Path readme;
    private Path chart;
    private Manual manual;

    @BeforeEach
    void createCheckout() throws IOException {
        page = root.resolve(Manual.PAGE);
        chart = page.resolveSibling(Manual.CHART);
        Files.createDirectories(page.getParent());
        Files.writeString(
                page,
                """
                # Performance
                <!-- measure machine -->
                Machine: first.
                <!-- end -->
                <!-- measure chart -->
                <!-- end -->
                <!-- measure replicated-fleet -->
                <!-- end -->
                Prose in between.
                <!-- measure unclosed -->
                More prose.
                <!-- measure pool-wait -->
                <!-- end -->
                <!-- measure clean -->
                old table
                <!-- end -->
                """);
        readme = Files.writeString(root.resolve("README.md"), "");
        manual = new Manual(root, "Machine: first.");
    }

    @Test
    void aTableThatNamesItsOwnMachineNeitherRemovesOthersNorIsRemoved() throws IOException {
        new Manual(root, "Machine: second.").write("pool-wait", CLEAN, "one");
        assertThat(page).content().contains("Machine: first.", "old table");

        new Manual(root, "Machine: third.").write("replicated-fleet", FLEET, "two");
        assertThat(page)
                .content()
                .contains("From `one`. Machine: second.")
                .doesNotContain("old table");
    }

    @Test
    void replacesOneTableAndKeepsTheOthersAndTheProse() throws IOException {
        manual.write("replicated-fleet", FLEET, "one");
        assertThat(page).content().contains("old table");

        manual.write("clean", CLEAN, "two");

        assertThat(page)
                .content()
                .containsSubsequence(
                        "Machine: first.",
                        FLEET,
                        "From `one`.",
                        "Prose in between.",
                        "More prose.",
                        CLEAN,
                        "From `two`.")
                .doesNotContain("old table");
    }

    @Test
    void writingTheSameTableAgainChangesNothing() throws IOException {
        manual.write("replicated-fleet", FLEET, "one");
        String before = Files.readString(page);

        manual.write("replicated-fleet", FLEET, "one");

        assertThat(page).hasContent(before);
    }

    @Test
    void neverMixesTheFiguresOfTwoMachines() throws IOException {
        Files.writeString(readme, quote("0", "Stream, 300/s; RotaMQ; Cores"));
        manual.write("replicated-fleet", FLEET, "one");

        List<String> messages = new Manual(root, "Machine: second.").write("clean", CLEAN, "two");

        assertThat(page)
                .content()
                .contains("Machine: second.", CLEAN, Manual.NOT_MEASURED)
                .doesNotContain("Machine: first.", "300/s", Manual.CHART);
        assertThat(chart).doesNotExist();
        assertThat(readme).hasContent(quote("?", "Stream, 300/s; RotaMQ; Cores"));
        assertThat(messages).anyMatch(message -> message.contains("another machine"));
    }

    @Test
    void refusesATableWithoutBothMarkers() {
        for (String table : List.of("speed", "unclosed")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> manual.requirePlaceFor(table))
                    .withMessageContaining("<!-- measure " + table + " -->");
        }
    }

    @Test
    void fillsTheReadmeFromTheCellsThatItsLinksName() throws IOException {
        String own = "Stream, 300/s; RotaMQ; PUBACK p99, ms";
        String rival = "Session, 300/s; A&B <MQ>; Cores";
        String plain = " [method](" + Manual.PAGE + ")";
        Files.writeString(
                readme, quote("1", own) + quote("2", rival) + quote("3", "Cores") + plain);

        List<String> messages = manual.write("replicated-fleet", FLEET, "one");

        assertThat(readme)
                .hasContent(
                        quote("1,000", own) + quote("1.00", rival) + quote("?", "Cores") + plain);
        assertThat(messages)
                .contains("README.md quotes \"Cores\", which matches 3 cells of the page");
    }

    @Test
    void aQuoteTellsABrokerFromItsSyncedVariantWhateverTheVersion() throws IOException {
        String plain = "Session, 300/s; A&B <MQ>; Cores";
        String synced = "Session, 300/s; A&B <MQ>, synced; Cores";
        Files.writeString(readme, quote("1", plain) + quote("2", synced));

        manual.write(
                "replicated-fleet",
                FLEET + "\n| Session, 300/s | A&B <MQ> 2.9.10, synced | 1.50 | 2.00 | 600 |",
                "one");

        assertThat(readme).hasContent(quote("1.00", plain) + quote("1.50", synced));
    }

    @Test
    void drawsBarsInProportionToThePagesFiguresAndGroupsThemByLoad() throws Exception {
        manual.write("replicated-fleet", FLEET, "one");

        assertThat(page).content().containsPattern("!\\[Bar chart .*Cores]\\(performance.svg\\)");
        assertThat(inChart("//text[@class='label']"))
                .containsExactly("RotaMQ, stream", "A&B <MQ> 2.9.10, session", "RotaMQ, stream");
        assertThat(inChart("//text[@class='value']"))
                .containsExactly("4.00", "1,000", "0.50", "1.00", "500", "1.00", "0.25");
        assertThat(inChart("//rect[@class='rotamq']/@width"))
                .containsExactly("136", "136", "68", "34");
        assertThat(inChart("//rect[@class='other']/@width")).containsExactly("34", "68", "136");
    }

    @Test
    void breaksTheBarOfAnOutlierAndKeepsTheScaleOfTheOthers() throws Exception {
        manual.write(
                "replicated-fleet",
                FLEET + "\n| Session, 300/s | Slow | 1.00 | 21,000 | 500 |",
                "one");

        assertThat(inChart("//rect[@class='rotamq']/@width")).startsWith("136");
        assertThat(inChart("//rect[@class='other']/@width"))
                .containsExactly("34", "68", "136", "136", "68", "136");
        assertThat(inChart("//path/@d")).hasSize(1);
        assertThat(inChart("//text[@class='value']")).contains("21,000");
    }

    private static String quote(String figure, String cell) {
        return "[" + figure + "](" + Manual.PAGE + "#section \"" + cell + "\")";
    }

    private List<String> inChart(String path) throws Exception {
        NodeList nodes =
                (NodeList)
                        XPathFactory.newDefaultInstance()
                                .newXPath()
                                .evaluate(
                                        path,
                                        DocumentBuilderFactory.newDefaultInstance()
                                                .newDocumentBuilder()
                                                .parse(chart.toFile()),
                                        XPathConstants.NODESET);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> nodes.item(i).getTextContent())
                .toList();
    }
}
