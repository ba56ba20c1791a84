package io.rotamq.bench.fault;

import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The entry point of scripts/faults: runs {@link FaultCommand} in a private network namespace. */
public final class Faults {
    private Faults() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Process run =
                new ProcessBuilder(
                                command(
                                        Path.of(System.getProperty("rotamq.root", "")),
                                        List.of(arguments)))
                        .inheritIO()
                        .start();
        Runtime.getRuntime().addShutdownHook(new Thread(run::destroy));
        System.exit(run.waitFor());
    }

    static List<String> command(Path root, List<String> arguments) {
        return Commands.of(
                Network.ISOLATE,
                Commands.java(
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Drotamq.root=" + root.toAbsolutePath(),
                        "-cp",
                        Commands.classPath(),
                        FaultCommand.class.getName(),
                        arguments));
    }
}
