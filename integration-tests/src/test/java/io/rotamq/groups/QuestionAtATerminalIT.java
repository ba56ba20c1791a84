package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.process.Child;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The real program in a pseudo-terminal, with a person who reads its question. */
class QuestionAtATerminalIT {
    private static final String TERMINAL = "import pty, sys; pty.spawn(sys.argv[1:])";
    @AutoClose private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = new ApiBroker("storage.enabled=true", "node.data=" + data);
    }

    @ParameterizedTest
    @CsvSource({"n, false", "y, true"})
    void aFilterThatLeavesTopicsOutNeedsAYes(String answer, boolean changes, @TempDir Path logs)
            throws IOException {
        TestGroup group = TestGroup.pool(api, "--key topic");
        Path program = Path.of(System.getProperty("rotamq.test.jar"), "../../bin/rotamq");
        ProcessBuilder builder =
                new ProcessBuilder(
                        "python3",
                        "-c",
                        TERMINAL,
                        program.normalize().toString(),
                        "groups",
                        "set",
                        group.name,
                        "--filter",
                        "typo/#",
                        "--wait",
                        "--admin",
                        api.url());
        Child command = new Child(builder, logs.resolve("terminal"));
        try {
            command.awaitOutput("will be no job of this group unless it matches typo/#. Go on");
            command.writeLine(answer);
            command.awaitOutput(changes ? "To undo that" : "nothing was changed");
        } finally {
            command.kill();
        }

        assertThat(api.get("/group?share=" + group.name).required("filter").asString())
                .isEqualTo(changes ? "typo/#" : group.name + "/#");
    }
}
