package io.rotamq.compatibility;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Keeps a fixture's files in one zip archive. */
final class Archives {
    private Archives() {}

    static void pack(Path directory, List<String> names, Path archive) throws IOException {
        Files.deleteIfExists(archive);
        try (FileSystem zip = FileSystems.newFileSystem(archive, Map.of("create", true))) {
            for (String name : names) {
                copy(directory.resolve(name), zip.getPath(name));
            }
        }
    }

    static void unpack(Path archive, Path directory) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(archive)) {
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
