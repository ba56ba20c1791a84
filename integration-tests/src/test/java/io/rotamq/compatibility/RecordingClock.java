package io.rotamq.compatibility;

import io.rotamq.testkit.process.FakeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Keeps a sample from expiring: its broker's clock shows an hour after the recording. */
final class RecordingClock {
    static final String FILE = "recorded-at";

    private RecordingClock() {}

    static void save(Path directory) throws IOException {
        Files.writeString(directory.resolve(FILE), Instant.now().toString());
    }

    /** A program that runs a command under that clock. */
    static List<String> wrapper(Path directory) throws IOException {
        return wrapper(directory, Duration.ofHours(1));
    }

    /** The same at another time after the recording. */
    static List<String> wrapper(Path directory, Duration after) throws IOException {
        Instant recorded = Instant.parse(Files.readString(directory.resolve(FILE)));
        FakeClock clock = new FakeClock(directory.resolve("clock"));
        clock.set(Duration.between(Instant.now(), recorded).plus(after));
        return clock.wrapper();
    }
}
