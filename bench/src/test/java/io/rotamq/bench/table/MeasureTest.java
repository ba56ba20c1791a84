package io.rotamq.bench.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.launcher.Commands;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The measuring command end to end. It asserts that there are figures, not how good they are. */
class MeasureTest {
    private final StringWriter output = new StringWriter();

    @TempDir Path data;

    @Test
    void measuresTheSelectedRowOfARealBrokerAndCleansUp() {
        assertThat(
                        run(
                                "speed",
                                "--rows=KiB",
                                "--quick",
                                "--classes",
                                "--java-opts=-XX:TieredStopAtLevel=1"))
                .as("%s", output)
                .isZero();

        assertThat(output.toString())
                .containsPattern("\\| 16 KiB \\| RotaMQ( \\| [\\d,.]+){5} \\|")
                .doesNotContain("128 B");
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void refusesAnUnknownTableBeforeRunningAny() {
        assertThat(run("speed", "sped")).isEqualTo(2);

        assertThat(output.toString())
                .contains("no table 'sped'", "strategies")
                .doesNotContain("## speed");
    }

    private int run(String... arguments) {
        PrintWriter writer = new PrintWriter(output);
        return new CommandLine(new Measure(Path.of("..")))
                .setOut(writer)
                .setErr(writer)
                .execute(Commands.of("--data=" + data, List.of(arguments)).toArray(String[]::new));
    }
}
