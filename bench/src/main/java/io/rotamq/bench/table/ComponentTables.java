package io.rotamq.bench.table;

import io.rotamq.bench.StoreFigures;
import io.rotamq.bench.measure.Harness;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Tables of parts of the broker. Each runs the program that lives beside that part and shows its
 * output.
 */
final class ComponentTables {
    private ComponentTables() {}

    static void store(Harness harness) throws IOException {
        show(
                harness,
                "",
                Commands.java(
                        "-cp",
                        Commands.classPath(),
                        StoreFigures.class.getName(),
                        harness.directory(),
                        (int) Math.ceil(harness.runSeconds())));
    }

    static void link(Harness harness) throws IOException {
        harness.progress("compiling the tests of the cluster module");
        harness.spawn(
                        "maven",
                        Commands.maven(
                                harness.root(),
                                "-pl",
                                "cluster",
                                "-am",
                                "test-compile",
                                "dependency:build-classpath",
                                "-Dmdep.outputFile=" + harness.directory().resolve("classpath")))
                .awaitExit();
        Path target = harness.root().resolve("cluster/target");
        String classPath =
                String.join(
                        File.pathSeparator,
                        Commands.of(
                                target.resolve("test-classes"),
                                target.resolve("classes"),
                                Files.readString(harness.directory().resolve("classpath"))));
        show(
                harness,
                "frames",
                Commands.java(
                        "-cp",
                        classPath,
                        "io.rotamq.cluster.LinkFigures",
                        harness.scaled(2_000_000)));
    }

    private static void show(Harness harness, String lines, List<String> command)
            throws IOException {
        Child program = harness.spawn("program", command);
        Wait.until(
                "the measurement",
                Duration.ofHours(1),
                Duration.ofSeconds(5),
                () -> {
                    harness.progress(
                            program.output().strip().lines().reduce("running", (_, last) -> last));
                    return !program.isAlive();
                });
        harness.note(
                program.awaitExit()
                        .lines()
                        .filter(Pattern.compile(lines).asPredicate())
                        .collect(Collectors.joining("\n"))
                        .indent(4));
    }
}
