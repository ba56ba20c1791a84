package io.rotamq.bench.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** It asserts that there are figures, not how good they are. */
@Tag("full")
class LimitsTableIT {
    @Test
    void comparesMessagesAndConnectsWithAndWithoutLimits(@TempDir Path data) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);

        int status =
                new CommandLine(new Measure(Path.of("..")))
                        .setOut(writer)
                        .setErr(writer)
                        .execute(
                                "limits",
                                "--data=" + data,
                                "--quick",
                                "--classes",
                                "--java-opts=-XX:TieredStopAtLevel=1");

        assertThat(status).as("%s", output).isZero();
        for (String load : new String[] {"QoS 0", "QoS 1", "Connects"}) {
            assertThat(output.toString())
                    .containsPattern(
                            "\\| " + load + " \\| limits off, on( \\| [\\d,.]+){2} \\| [+-]\\d");
        }
    }
}
