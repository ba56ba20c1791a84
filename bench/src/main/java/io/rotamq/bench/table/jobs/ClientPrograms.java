package io.rotamq.bench.table.jobs;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The programs of bench/clients, on the packages of one build, which must be a checkout. */
record ClientPrograms(Path copy, Path checkout, Path bin) {
    /** Copies them beside the package for Node.js, so that both find the same libraries. */
    static ClientPrograms of(Harness harness, Build build) throws IOException {
        Path root = harness.root();
        harness.progress("installing BullMQ, Celery and Redis, unless they are there");
        run(harness, root.resolve("scripts/install/requirements"), "job-queues");
        String python = run(harness, root.resolve("scripts/install/python-environment"), "queues");
        Path checkout = harness.folderOf(build);
        Path copy = Files.createTempDirectory(harness.directory(), "programs-");
        Path programs = root.resolve("bench/clients");
        copyFiles(programs, copy.resolve("bench/clients"));
        for (String folder : List.of("clients/node", "clients/node/src")) {
            copyFiles(checkout.resolve(folder), copy.resolve(folder));
        }
        Files.createSymbolicLink(copy.resolve("node_modules"), programs.resolve("node_modules"));
        return new ClientPrograms(copy.resolve("bench/clients"), checkout, Path.of(python, "bin"));
    }

    private static void copyFiles(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (var files = Files.newDirectoryStream(from, Files::isRegularFile)) {
            for (Path file : files) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    List<String> node(String program) {
        return Commands.of("node", copy.resolve(program));
    }

    List<String> python(String program) {
        return Commands.of(
                Commands.of("env", "PYTHONPATH=" + checkout.resolve("clients/python/src")),
                Commands.of(bin.resolve("python"), "-B", copy.resolve(program)));
    }

    /** Returns the output of a command. */
    static String run(Harness harness, Object... command) throws IOException {
        return harness.spawn("commands", Commands.of(command)).awaitExit().strip();
    }
}
