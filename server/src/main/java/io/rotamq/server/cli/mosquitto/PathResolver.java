package io.rotamq.server.cli.mosquitto;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files that a configuration names.
 *
 * @param configuration the main file
 * @param root the directory that Mosquitto sees as {@code /}; null if it is this machine's
 */
record PathResolver(Path configuration, @Nullable Path root) {
    /**
     * Mosquitto resolves a relative path against its working directory, which is taken to be ours
     * (with a root: the root) or that of its main file.
     */
    Path resolve(Directive line) throws IOException {
        Path named = parse(line);
        Path direct = (root == null ? named : underRoot(root, named)).toAbsolutePath().normalize();
        if (named.isAbsolute()) {
            return direct;
        }
        Path beside = configuration.toAbsolutePath().resolveSibling(named).normalize();
        if (Files.exists(direct) && Files.exists(beside) && !Files.isSameFile(direct, beside)) {
            throw line.error(
                    "%s could mean %s or %s; write the full path"
                            .formatted(line.key(), direct, beside));
        }
        return Files.exists(direct) ? direct : beside;
    }

    /** What to append to an error about a line's file; empty unless a root could help. */
    String hint(Directive line) throws IOException {
        return root == null && parse(line).isAbsolute() && Files.notExists(resolve(line))
                ? "; if this is a path in a container, give the directory that holds its files"
                        + " with --root"
                : "";
    }

    private static Path underRoot(Path root, Path named) {
        Path top = named.getFileSystem().getPath("/");
        return root.resolve(top.relativize(top.resolve(named).normalize()));
    }

    private static Path parse(Directive line) throws IOException {
        try {
            return Path.of(line.value());
        } catch (InvalidPathException e) {
            throw line.error(line.key() + " is not a valid path: " + e.getReason());
        }
    }
}
