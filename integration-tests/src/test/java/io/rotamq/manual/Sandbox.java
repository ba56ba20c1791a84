package io.rotamq.manual;

import static java.util.stream.Collectors.joining;

import io.rotamq.server.cli.Main;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * A reader's machine: a directory in which {@code rotamq}, {@code ./rotamq} and Mosquitto's clients
 * default to free ports, so that a page's commands run unchanged.
 *
 * <p>{@code rotamq} is this build, or the installed program that the system property {@code
 * rotamq.program} names by its absolute path.
 */
public final class Sandbox implements AutoCloseable {
    private final int mqttPort = FreePort.take();
    private final int adminPort = FreePort.take();
    private final Workspace workspace;
    private final Path programs;
    private int started;

    public Sandbox(Path directory) throws IOException {
        this(directory, program());
    }

    Sandbox(Path directory, List<String> rotamq) throws IOException {
        workspace = new Workspace(directory);
        programs = Files.createDirectory(workspace.directory().resolve("bin"));
        install(
                "rotamq",
                """
                export ROTAMQ_ADMIN=%1$s
                case "$*" in
                start*--set\\ mqtt.port=* | work*--broker*) ;;
                start*) set -- "$@" --set mqtt.port=%2$s ;;
                work*) shift; set -- work --broker 127.0.0.1:%2$s "$@" ;;
                esac
                [ "$1" != start ] || set -- "$@" --set admin.port=%3$s --set websocket.port=0 \\
                    --set node.shards=2 --set storage.reserve=0
                exec %4$s "$@"
                """
                        .formatted(admin(), mqttPort, adminPort, quote(rotamq)));
        Files.createSymbolicLink(directory.resolve("rotamq"), programs.resolve("rotamq"));
        for (String client : List.of("mosquitto_pub", "mosquitto_sub")) {
            // Of two equal options the later wins, so a page can still name another broker.
            install(client, "exec %s -h 127.0.0.1 -p %s \"$@\"".formatted(client, mqttPort));
        }
    }

    private static List<String> program() {
        String installed = System.getProperty("rotamq.program");
        return installed == null
                ? BrokerLauncher.forTests(Main.class).command()
                : List.of(installed);
    }

    public static String quote(List<String> words) {
        return words.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(joining(" "));
    }

    /** Puts a script first on the PATH. Within it, its name means the program that it hides. */
    public void install(String name, String script) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(
                        programs.resolve(name), "#!/bin/sh\nPATH=${PATH#*:}\n" + script + "\n"),
                PosixFilePermissions.fromString("rwx------"));
    }

    public int mqttPort() {
        return mqttPort;
    }

    /** The URL of the admin port. */
    public String admin() {
        return "http://127.0.0.1:" + adminPort;
    }

    public Terminal openTerminal() throws IOException {
        String name = "terminal-" + ++started;
        return new Terminal(workspace.spawn(name, bash()), workspace.directory().resolve(name));
    }

    /** Returns the output of commands that must succeed. */
    public String run(String commands) throws IOException {
        return workspace.run(bash("-ec", commands));
    }

    /** Starts a command as the process itself, with a log of its own. */
    public Child start(String name, String command) throws IOException {
        return workspace.spawn(name + "-" + ++started, bash("-c", "exec " + command));
    }

    /** Without the developer's variables and dot files, which could name a real server. */
    private List<String> bash(Object... arguments) {
        return Commands.of(
                Commands.words("env -i LC_ALL=C.UTF-8"),
                "HOME=" + workspace.directory(),
                "PATH=" + programs + ":" + System.getenv("PATH"),
                "bash",
                Commands.of(arguments));
    }

    @Override
    public void close() {
        workspace.close();
    }
}
