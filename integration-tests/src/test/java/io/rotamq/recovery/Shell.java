package io.rotamq.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Main;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs an operator's commands, with {@code rotamq} standing for this build. */
final class Shell {

    private static final Path PAGE = Path.of("../docs/operations/disaster-recovery.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    private Shell() {}

    /** The page's commands, by their headings. */
    static Map<String, String> documented() throws IOException {
        Map<String, String> commands = new LinkedHashMap<>();
        for (String section : Files.readString(PAGE).split("\n## ", -1)) {
            for (Matcher block = BLOCK.matcher(section); block.find(); ) {
                commands.merge(
                        section.substring(0, section.indexOf('\n')),
                        block.group(1),
                        String::concat);
            }
        }
        return commands;
    }

    static void runDocumented(String heading, Map<String, String> variables) throws Exception {
        run(documented().get(heading), variables);
    }

    static void run(String script, Map<String, String> variables) throws Exception {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "bash",
                                "-euc",
                                "java=(\"$@\"); rotamq() { \"${java[@]}\" \"$@\"; }\n" + script,
                                "bash"));
        command.addAll(BrokerLauncher.forTests(Main.class).command());
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(variables);
        Path output = Files.createTempFile("rotamq-shell", ".txt");
        Child shell = new Child(builder, output);
        try {
            assertThat(shell.awaitStatus(Wait.LIMIT)).as("%s: %s", script, shell.output()).isZero();
        } finally {
            shell.handle().descendants().forEach(ProcessHandle::destroyForcibly);
            shell.kill();
            Files.delete(output);
        }
    }
}
