package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Records and reads the fixtures of a release. */
final class Release {
    private static final Path FIXTURES = Path.of("src/test/resources/compatibility");
    private static final String ARCHIVE = "files.zip";

    private Release() {}

    /**
     * Records the build that is on the class path.
     *
     * @param arguments its {@code lib} directory, the output directory, and an empty directory
     */
    public static void main(String... arguments) throws Exception {
        Path output = Files.createDirectories(Path.of(arguments[1]));
        Path scratch = Path.of(arguments[2]).toAbsolutePath();
        Files.write(
                output.resolve("java-api.txt"), JavaApi.usedAcrossModules(Path.of(arguments[0])));
        Files.write(output.resolve("settings.txt"), CommandSurface.settings());
        Files.write(output.resolve("setting-values.txt"), CommandSurface.acceptedValues());
        Files.write(output.resolve("flags.txt"), CommandSurface.flags());
        Files.write(
                output.resolve("running.txt"),
                RunningSurface.probe(Files.createDirectory(scratch.resolve("probe"))));
        SampleState.write(scratch);
        Files.deleteIfExists(output.resolve(ARCHIVE));
        try (FileSystem zip =
                FileSystems.newFileSystem(output.resolve(ARCHIVE), Map.of("create", true))) {
            for (String name : List.of("data", "backup", "users")) {
                copy(scratch.resolve(name), zip.getPath(name));
            }
        }
    }

    static List<String> lines(String name) throws IOException {
        return lines("0070dc1", name);
    }

    static List<String> lines(String release, String name) throws IOException {
        List<String> lines = Files.readAllLines(FIXTURES.resolve(release).resolve(name));
        assertThat(lines).isNotEmpty();
        return lines;
    }

    /** Unpacks {@code data}, {@code backup} and {@code users}. */
    static void unpack(Path directory) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(FIXTURES.resolve("0070dc1/" + ARCHIVE))) {
            copy(zip.getPath("/"), directory);
        }
    }

    /** Leaves out RocksDB's info log and its unpacked library, which each start writes anew. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path each : tree.toList()) {
                Path target = to.resolve(from.relativize(each).toString());
                if (Files.isDirectory(each)) {
                    Files.createDirectories(target);
                } else if (!each.getFileName().toString().matches("LOG.*|.*\\.so")) {
                    Files.copy(each, target);
                }
            }
        }
    }
}
