package io.rotamq.formats.jni;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The native libraries that jars unpack under a new name for each process, and delete only at its
 * exit. A process that a signal ends never gets that far, so they are deleted once they are loaded.
 */
public final class UnpackedLibraries {
    private static final Path MAPPINGS = Path.of("/proc/self/maps");
    private static final Pattern UNPACKED =
            Pattern.compile(
                    "(?m)/(.*/)?(sqlite-[^/\n]+-libsqlitejdbc|snappy-[^/\n]+-libsnappyjava"
                            + "|liblz4-java-\\d+|librocksdbjni\\d+)\\.so$");

    private UnpackedLibraries() {}

    /** Deletes the files of those that this process has loaded. Does nothing but on Linux. */
    public static void delete() {
        try {
            String mappings = new String(Files.readAllBytes(MAPPINGS), UTF_8);
            List<String> files =
                    UNPACKED.matcher(mappings)
                            .results()
                            .map(MatchResult::group)
                            .distinct()
                            .toList();
            for (String file : files) {
                Files.deleteIfExists(Path.of(file));
                Files.deleteIfExists(Path.of(file + ".lck"));
            }
        } catch (IOException | InvalidPathException _) {
            // They stay, which costs space and nothing else.
        }
    }
}
