package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.server.Broker;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswdCostIT {
    private final StringWriter output = new StringWriter();

    @Test
    void takesTheNumberOfIterationsWithinBounds(@TempDir Path directory) {
        Path file = directory.resolve("users");

        assertThat(passwd(file, "1000")).isZero();
        assertThat(passwd(file, "0")).isEqualTo(2);

        assertThat(file).content().startsWith("device:pbkdf2-sha512:1000:");
        assertThat(output.toString()).contains("--iterations must be from 1 to 10000000");
    }

    private int passwd(Path file, String iterations) {
        PrintWriter writer = new PrintWriter(output, true);
        return new Main(Broker::start, new Cli.StopAtOnce())
                .run(
                        new CommandContext(Map.of(), writer, writer, _ -> "generated"),
                        "passwd",
                        "--iterations",
                        iterations,
                        file.toString(),
                        "device");
    }
}
