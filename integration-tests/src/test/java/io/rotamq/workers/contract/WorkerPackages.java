package io.rotamq.workers.contract;

import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Lets scripts import the packages of this checkout. */
public final class WorkerPackages {
    static final Path CLIENTS = Path.of("../clients").toAbsolutePath().normalize();

    private static String interpreter = "";

    private WorkerPackages() {}

    /** Runs a script that imports {@code rotamq}. */
    public static ProcessBuilder python(Object... arguments) throws IOException {
        ProcessBuilder python =
                Commands.builder(Commands.of(interpreter(), "-B", "-u", Commands.of(arguments)));
        python.environment().put("PYTHONPATH", CLIENTS.resolve("python/src").toString());
        return python;
    }

    private static synchronized String interpreter() throws IOException {
        if (interpreter.isEmpty()) {
            Path output = Files.createTempFile("python", ".txt");
            ProcessBuilder install =
                    new ProcessBuilder("../scripts/install/python-environment")
                            .redirectError(ProcessBuilder.Redirect.INHERIT);
            interpreter = new Child(install, output).awaitExit().strip() + "/bin/python";
            Files.delete(output);
        }
        return interpreter;
    }

    /**
     * Scripts in the directory can then import {@code rotamq} and {@code mqtt}. Returns the copy.
     */
    public static synchronized Path installNode(Path directory) throws IOException {
        Path source = CLIENTS.resolve("node");
        Path copy = Files.createDirectories(directory.resolve("node_modules")).resolve("rotamq");
        if (!Files.exists(copy)) {
            try (Stream<Path> files = Files.walk(source)) {
                for (Path file : files.toList()) {
                    Files.copy(file, copy.resolve(source.relativize(file)));
                }
            }
            Files.createSymbolicLink(
                    copy.resolveSibling("mqtt"),
                    Path.of("src/test/js/node_modules/mqtt").toAbsolutePath());
        }
        return copy;
    }
}
