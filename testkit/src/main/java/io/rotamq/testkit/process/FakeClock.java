package io.rotamq.testkit.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The system clock of one node's processes, moved by libfaketime. The monotonic clock stays. */
public final class FakeClock {
    private final Path file;
    private final Path library;

    /** Keeps its setting in that file. */
    public FakeClock(Path file) throws IOException {
        this.file = file;
        try (Stream<Path> architectures = Files.list(Path.of("/usr/lib"))) {
            library =
                    Stream.concat(
                                    Stream.of(Path.of("/usr/lib"), Path.of("/usr/lib64")),
                                    architectures)
                            .map(each -> each.resolve("faketime/libfaketimeMT.so.1"))
                            .filter(Files::exists)
                            .findFirst()
                            .orElseThrow(() -> new IOException("libfaketime is not installed"));
        }
        set(Duration.ZERO);
    }

    /** Runs a command under this clock. */
    public List<String> wrapper() {
        return Commands.of(
                "env",
                "LD_PRELOAD=" + library,
                "FAKETIME_TIMESTAMP_FILE=" + file,
                "FAKETIME_CACHE_DURATION=1",
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                // Otherwise the JVM's timed waits return at once.
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "NO_FAKE_STAT=1");
    }

    /** Takes effect within two seconds. */
    public void set(Duration ahead) throws IOException {
        Path next =
                Files.writeString(
                        file.resolveSibling(file.getFileName() + ".new"),
                        "%+d\n".formatted(ahead.toSeconds()));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
