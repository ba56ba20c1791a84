package io.rotamq.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.manual.Page.Step;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;

/**
 * A shell into which a page's blocks are pasted. What it prints, on standard output and standard
 * error, must be what the page shows, but for the parts that {@link Output} masks.
 */
public final class Terminal {
    private static final Duration POLL = Duration.ofMillis(200);

    private final Child shell;
    private final Path blocks;
    private int pasted;

    /** The length of the output that earlier steps have accounted for. */
    private int seen;

    Terminal(Child shell, Path blocks) throws IOException {
        this.shell = shell;
        this.blocks = Files.createDirectory(blocks);
        // A command that fails prints a line that no page shows. Unlike with -e, the shell lives
        // on, so that the workspace still finds its background jobs.
        shell.writeLine("trap 'echo \"exit status $?: $BASH_COMMAND\"' ERR");
    }

    /** Runs commands to their end, and compares their output. */
    public void run(Step step) throws IOException {
        assertShows(step, run(step.commands()));
    }

    /** Runs commands to their end, and returns what was printed since the previous step. */
    public String run(String commands) throws IOException {
        Path ended = paste(commands);
        shell.await("the end of " + commands, () -> Files.exists(ended));
        String output = unread();
        seen += output.length();
        return output;
    }

    /** Runs commands again until they print what a reader sees, who is slower than a test. */
    public void repeat(Step step) {
        eventually(() -> run(step));
    }

    /** Pastes commands that go on running, or whose effect is printed later, and awaits that. */
    public void start(Step step) throws IOException {
        paste(step.commands());
        eventually(() -> {
            String output = unread();
            assertShows(step, output);
            seen += output.length();
        });
    }

    /** Returns the file that appears when the commands have ended. */
    public Path paste(String commands) throws IOException {
        // From a file, so that no command can take the next block for its input.
        Path block = Files.writeString(blocks.resolve(++pasted + ".sh"), commands);
        Path ended = blocks.resolve(pasted + ".ended");
        shell.writeLine(
                ". %s </dev/null; : >%s"
                        .formatted(
                                Sandbox.quote(List.of(block.toString())),
                                Sandbox.quote(List.of(ended.toString()))));
        return ended;
    }

    /** Waits for whole lines that end with this one, and returns them. */
    public List<String> readThrough(String line) throws IOException {
        shell.await(line, () -> unread().contains(line + "\n"));
        String output = unread();
        String read = output.substring(0, output.indexOf(line + "\n") + line.length() + 1);
        seen += read.length();
        return read.lines().toList();
    }

    /** What was printed since the previous step. */
    public String unread() throws IOException {
        return shell.output().substring(seen);
    }

    private static void assertShows(Step step, String output) {
        assertThat(Output.masked(output))
                .as("the output of%n%s%nwhich was%n%s", step.commands(), output)
                .isEqualTo(Output.masked(step.output()));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .atMost(Wait.LIMIT)
                .untilAsserted(assertion);
    }
}
