package io.rotamq.bench.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The repository's own pages are as {@code scripts/measure --write} left them. */
class PublishedFiguresTest {
    private static final Path PAGE = Path.of("..", Manual.PAGE);

    @Test
    void everyTableComesFromAFullRun() {
        assertThat(PAGE).content().doesNotContain(Manual.NOT_MEASURED, "--quick");
    }

    @Test
    void theReadmeQuotesThePage() throws IOException {
        String readme = Files.readString(Path.of("../README.md"));
        List<String> unresolved = new ArrayList<>();

        assertThat(Manual.requote(readme, Files.readString(PAGE), unresolved)).isEqualTo(readme);
        assertThat(unresolved).isEmpty();
    }

    @Test
    void theChartShowsThePage() throws IOException {
        List<Row> rows = Row.parse(Manual.blocks(Files.readString(PAGE)).get("replicated-fleet"));

        assertThat(PAGE.resolveSibling(Manual.CHART)).hasContent(new FleetChart(rows).svg());
    }
}
