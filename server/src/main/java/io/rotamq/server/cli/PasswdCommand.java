package io.rotamq.server.cli;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.server.security.UsersFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes a user into the file that {@code security.users-file} names. */
@Command(
        name = "passwd",
        description = {
            "Adds a user to a users file, or changes a user's password.",
            "The password is asked for on a terminal, and else read from the first line of standard"
                    + " input."
        })
final class PasswdCommand implements Callable<Integer> {
    private final CommandContext context;

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "The users file; created if needed.")
    private Path file = Path.of("users");

    @Parameters(index = "1", paramLabel = "USER", description = "The name of the user.")
    private String user = "";

    @Option(
            names = {"--iterations", "--cost"},
            paramLabel = "N",
            description =
                    "PBKDF2 iterations (default: ${DEFAULT-VALUE}). Lower it only for long,"
                            + " randomly generated passwords.")
    private int iterations = UsersFile.DEFAULT_ITERATIONS;

    PasswdCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        if (iterations < 1 || iterations > UsersFile.MAX_ITERATIONS) {
            context.printError("--iterations must be from 1 to " + UsersFile.MAX_ITERATIONS);
            return ExitStatus.USAGE;
        }
        try {
            @Nullable String password = context.password().read("Password of " + user + ": ");
            if (password == null || password.isEmpty()) {
                context.printError("no password given");
                return ExitStatus.USAGE;
            }
            UsersFile.set(file, user, password.getBytes(StandardCharsets.UTF_8), iterations);
            return ExitStatus.OK;
        } catch (IOException e) {
            context.printError(e);
            return ExitStatus.FAILED;
        }
    }
}
