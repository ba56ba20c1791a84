package io.rotamq.workers.trial;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.launcher.BrokerLauncher;
import io.rotamq.launcher.Child;
import io.rotamq.launcher.FreePort;
import io.rotamq.launcher.Workspace;
import io.rotamq.server.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the README's commands unchanged, in a directory where {@code ./rotamq} and {@code
 * mosquitto_pub} default to free ports.
 */
final class ReadmeShell implements AutoCloseable {
    private final int mqttPort = FreePort.take();
    private final int adminPort = FreePort.take();
    private final Workspace workspace;
    private int started;

    ReadmeShell(Path directory) throws IOException {
        workspace = new Workspace(directory);
        Path launcher = directory.resolve("rotamq");
        String java = quote(BrokerLauncher.forTests(Main.class).command());
        Files.writeString(
                launcher,
                """
                #!/bin/sh
                export ROTAMQ_ADMIN=%1$s
                case $1 in
                start) set -- "$@" --set mqtt.port=%2$s --set admin.port=%3$s --set websocket.port=0 \\
                    --set node.shards=2 --set storage.reserve=0 ;;
                work) shift; set -- work --broker 127.0.0.1:%2$s "$@" ;;
                esac
                exec %4$s "$@"
                """
                        .formatted(admin(), mqttPort, adminPort, java));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    }

    /** The README's first match of the expression. */
    static String readme(String regex) throws IOException {
        Matcher found =
                Pattern.compile(regex, Pattern.MULTILINE)
                        .matcher(Files.readString(Path.of("../README.md")));
        assertThat(found.find()).as("README.md has %s", regex).isTrue();
        return found.group();
    }

    static String quote(List<String> words) {
        return words.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(joining(" "));
    }

    String admin() {
        return "http://127.0.0.1:" + adminPort;
    }

    /** Returns the output of a line that must succeed. */
    String run(String line) throws IOException {
        String publisher =
                "mosquitto_pub() { command mosquitto_pub -h 127.0.0.1 -p %s \"$@\"; }; "
                        .formatted(mqttPort);
        return workspace.run(List.of("bash", "-ec", publisher + line));
    }

    /** Starts a command as the process itself, with a log of its own. */
    Child start(String name, String command) throws IOException {
        return workspace.spawn(name + "-" + ++started, List.of("bash", "-c", "exec " + command));
    }

    @Override
    public void close() {
        workspace.close();
    }
}
