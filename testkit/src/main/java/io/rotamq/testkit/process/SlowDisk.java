package io.rotamq.testkit.process;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Delays the syncs of a process and of its children, such as a node and its etcd. Reads and writes
 * keep their speed, as they do while the page cache has room. Needs Python 3 and Linux 5.19.
 */
public final class SlowDisk {
    private static final String PROGRAM = "slow_syncs.py";

    private final Path program;
    private final Path setting;

    /** Keeps its two files in a directory of its own, which it creates. */
    public SlowDisk(Path directory) {
        program = directory.toAbsolutePath().resolve(PROGRAM);
        setting = program.resolveSibling("delay");
        try (InputStream source = SlowDisk.class.getResourceAsStream(PROGRAM)) {
            Files.createDirectories(directory);
            Files.copy(
                    Objects.requireNonNull(source), program, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        heal();
    }

    /** Goes before a command, whose process it becomes; see {@link BrokerLauncher#through}. */
    public List<String> wrapper() {
        return Commands.of("python3", "-IS", program, setting);
    }

    /** Each sync, also one that already waits, takes this much longer than usual. */
    public void delay(Duration delay) {
        // Overwritten in place with a text of the same length, so a reader never finds it empty.
        byte[] text = "%019d".formatted(delay.toMillis()).getBytes(US_ASCII);
        try {
            Files.write(setting, text, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** No sync returns until {@link #heal}. */
    public void freeze() {
        delay(Duration.ofDays(1));
    }

    public void heal() {
        delay(Duration.ZERO);
    }
}
