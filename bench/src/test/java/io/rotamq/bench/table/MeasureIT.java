package io.rotamq.bench.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.bench.page.Machine;
import io.rotamq.bench.page.Manual;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The measuring command end to end. It asserts that there are figures, not how good they are. */
class MeasureIT {
    private final StringWriter output = new StringWriter();

    @TempDir Path data;
    @TempDir Path checkout;
    private Path page;

    @BeforeEach
    void createCheckout() throws IOException {
        page = checkout.resolve(Manual.PAGE);
        Files.createDirectories(page.getParent());
        Files.writeString(
                page,
                "<!-- measure machine --><!-- end -->\n<!-- measure speed -->old<!-- end -->\n");
        Files.writeString(checkout.resolve("README.md"), "");
        Path options = Path.of("server/src/main/dist/jvm.options");
        Files.createDirectories(checkout.resolve(options).getParent());
        Files.copy(Path.of("..").resolve(options), checkout.resolve(options));
    }

    @Test
    @Tag("full") // runs a benchmark
    void measuresTheSelectedRowOfARealBrokerWritesItAndCleansUp() throws IOException {
        assertThat(
                        run(
                                "speed",
                                "--write",
                                "--rows=6 KiB",
                                "--quick",
                                "--classes",
                                "--java-opts=-XX:TieredStopAtLevel=1"))
                .as("%s", output)
                .isZero();

        assertThat(output.toString())
                .containsPattern("\\| 16 KiB \\| RotaMQ( \\| [\\d,.]+){5} \\|")
                .doesNotContain("128 B");
        assertThat(page)
                .content()
                .contains(
                        Machine.describe(),
                        "| 16 KiB | RotaMQ |",
                        "`scripts/measure speed --quick --rows='6 KiB' --classes"
                                + " --java-opts='-XX:TieredStopAtLevel=1'`");
        assertThat(data).isEmptyDirectory();
    }

    @Test
    @Tag("full") // runs a benchmark
    void measuresAFleetOverTlsBesideMosquitto() {
        assertThat(run("reconnect", "--rows=client certificates", "--scale=0.001", "--classes"))
                .as("%s", output)
                .isZero();

        assertThat(output.toString())
                .containsPattern("All cut \\| RotaMQ \\| 15( \\| [\\d,.]+){6} \\|")
                .containsPattern("All cut \\| Mosquitto \\S+ \\| 15( \\| [\\d,.]+){6} \\|")
                .doesNotContain("Cluster");
    }

    @Test
    @Tag("full") // runs a benchmark
    void measuresAPoolUnderEachAffinity() {
        assertThat(
                        run(
                                "pool-wait",
                                "pool-backlog",
                                "pool-rate",
                                "--rows=Standalone|24 devices|One million, 64",
                                "--quick",
                                "--classes"))
                .as("%s", output)
                .isZero();

        assertThat(output.toString())
                .containsPattern("Standalone \\| `none`( \\| [\\d,.]+){6} \\|")
                .containsPattern("30 jobs each \\| `none`( \\| [\\d,.]+){3} \\|")
                .containsPattern("sequential \\| `none`( \\| [\\d,.]+){4} \\|");
    }

    @Test
    @Tag("full") // runs a benchmark
    void measuresTheOtherClientsOfAFrozenLeaderAndOfDrainedNodes() {
        assertThat(
                        run(
                                "slow-leader",
                                "drain",
                                "--rows=leads etcd|Small fleet",
                                "--scale=0.02",
                                "--warmup=2",
                                "--duration=6",
                                "--classes"))
                .as("%s", output)
                .isZero();

        assertThat(output.toString())
                .containsPattern("leads etcd \\| RotaMQ( \\| [\\w,.]+){10} \\|")
                .containsPattern("Small fleet \\| RotaMQ \\| 30( \\| [\\d,.]+){6} \\|");
    }

    @Test
    @Tag("full") // runs a benchmark
    void measuresTheOtherClientsOfAClusterThatGrows() {
        assertThat(run("node-changes", "--rows=added", "--scale=0.02", "--warmup=2", "--classes"))
                .as("%s", output)
                .isZero();

        assertThat(output.toString())
                .containsPattern("N5 is added \\| RotaMQ( \\| [\\d,.]+){7} \\|");
    }

    @Test
    @Tag("full") // runs a benchmark
    void measuresABacklogUnderNewestOnly() {
        assertThat(run("newest-only", "--scale=0.01", "--classes")).as("%s", output).isZero();

        assertThat(output.toString()).containsPattern("\\| 20 \\| 28,000( \\| [\\d,.]+){4} \\|");
    }

    @Test
    @Tag("full") // runs a benchmark
    void measuresWorkersThatJoinAndLeave() {
        assertThat(run("worker-churn", "--rows=hash", "--scale=0.01", "--classes"))
                .as("%s", output)
                .isZero();

        assertThat(output.toString()).containsPattern("`hash` \\| 500 \\| RotaMQ \\| [\\d,.]+ \\|");
    }

    @Test
    void refusesAnUnknownTableBeforeRunningAny() {
        assertThat(run("speed", "sped")).isEqualTo(2);

        assertThat(output.toString())
                .contains("no table 'sped'", "strategies")
                .doesNotContain("## speed");
    }

    @Test
    void refusesToWriteATableThatThePageLacksBeforeRunningAny() {
        assertThat(run("--write", "speed", "tls")).isEqualTo(2);

        assertThat(output.toString()).contains("<!-- measure tls -->").doesNotContain("## speed");
    }

    @Test
    void aFailedTableLeavesThePageAsItWas() throws IOException {
        String before = Files.readString(page);

        assertThat(run("--write", "speed", "--quick", "--classes", "--java-opts=-XX:+NoSuchOption"))
                .isEqualTo(1);

        assertThat(output.toString()).contains("FAILED");
        assertThat(page).hasContent(before);
    }

    @Test
    void theDefaultTablesAreThoseOfThePageInItsOrder() throws IOException {
        String published = Files.readString(Path.of("..", Manual.PAGE));

        assertThat(
                        Pattern.compile("<!-- measure (?!machine|chart)(\\S+)")
                                .matcher(published)
                                .results()
                                .map(marker -> marker.group(1)))
                .containsExactlyElementsOf(new Tables().manual());
    }

    private int run(String... arguments) {
        PrintWriter writer = new PrintWriter(output);
        return new CommandLine(new Measure(checkout))
                .setOut(writer)
                .setErr(writer)
                .execute(Commands.of("--data=" + data, List.of(arguments)).toArray(String[]::new));
    }
}
