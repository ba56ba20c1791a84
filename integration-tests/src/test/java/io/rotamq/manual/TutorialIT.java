package io.rotamq.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.manual.Page.Step;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pastes every block of the tutorial into one terminal and compares the output. Only the database's
 * port is replaced. {@code -Drotamq.program=PATH} tests an installed {@code rotamq}.
 */
@Timeout(900)
class TutorialIT {
    /** Blocks whose answer depends on how far the workers are, and that do no harm if repeated. */
    private static final Pattern REPEATABLE =
            Pattern.compile(
                    "(rows\\(\\).*\n"
                            + ")?rows\n"
                            + "|rotamq groups (list|jobs .*|dead-letters .* --errors)\n");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Sandbox sandbox;

    @BeforeEach
    void prepareTheMachine() throws IOException {
        sandbox = new Sandbox(directory);
        if (System.getProperty("user.name").equals("root")) {
            runPostgresAsNobody();
        }
    }

    /** PostgreSQL refuses to run as root. */
    private void runPostgresAsNobody() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
        for (String program : List.of("initdb", "pg_ctl")) {
            sandbox.install(
                    program,
                    "chown nobody .; exec setpriv --reuid nobody --regid $(id -g nobody)"
                            + " --clear-groups %s \"$@\"".formatted(program));
        }
    }

    /** The database is a daemon, so it is no descendant of the terminal. */
    @AfterEach
    void stopEverything() throws IOException {
        sandbox.close();
        Path lock = directory.resolve("tutorial/db/postmaster.pid");
        if (Files.exists(lock)) {
            ProcessHandle.of(Long.parseLong(Files.readAllLines(lock).getFirst()))
                    .ifPresent(ProcessHandle::destroy);
        }
    }

    @Test
    void everyCommandPrintsWhatThePageShows() throws IOException {
        Page page =
                Page.read("docs/get-started/tutorial.md").replace("\\b5544\\b", FreePort.take());
        Terminal terminal = sandbox.openTerminal();

        while (page.hasNext()) {
            Step step = page.next();
            if (REPEATABLE.matcher(step.commands()).matches()) {
                terminal.repeat(step);
            } else if (step.commands().startsWith("rotamq start")) {
                terminal.start(step);
            } else {
                terminal.run(step);
            }
        }

        assertThat(terminal.run("jobs -pr")).as("processes that still run").isEmpty();
        assertThat(directory.resolve("tutorial")).doesNotExist();
    }
}
