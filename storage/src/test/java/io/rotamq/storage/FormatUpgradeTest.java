package io.rotamq.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.port.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades of the store format, with made-up versions. */
class FormatUpgradeTest {
    @TempDir Path directory;

    private final List<String> done = new ArrayList<>();
    private boolean power = true;

    private final List<FormatUpgrade> steps =
            List.of(
                    store -> done.add("1 to 2"),
                    store -> {
                        done.add("2 to 3");
                        if (!power) {
                            throw new IOException("no power");
                        }
                    },
                    store -> done.add("3 to 4"));

    @BeforeEach
    void oldest() throws IOException {
        Files.writeString(directory.resolve("format"), "rotamq store 1\n");
    }

    private void upgrade(int from) throws IOException {
        FormatUpgrade.all(directory, from, steps);
    }

    private String format() throws IOException {
        return Files.readString(directory.resolve("format")).strip();
    }

    @Test
    void runsTheStepsFromTheStoredVersion() throws IOException {
        upgrade(2);
        assertThat(done).containsExactly("2 to 3", "3 to 4");
        assertThat(format()).isEqualTo("rotamq store 4");
        upgrade(4);
        assertThat(done).hasSize(2);
    }

    @Test
    void repeatsAnInterruptedStep() throws IOException {
        power = false;
        assertThatThrownBy(() -> upgrade(1)).hasMessage("no power");
        assertThat(format()).isEqualTo("rotamq store 2");
        power = true;
        upgrade(2);
        assertThat(done).containsExactly("1 to 2", "2 to 3", "2 to 3", "3 to 4");
        assertThat(format()).isEqualTo("rotamq store 4");
    }

    @Test
    void refusesAnUnknownVersion() throws IOException {
        for (int from : new int[] {0, 5}) {
            assertThatThrownBy(() -> upgrade(from))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("cannot upgrade from format " + from + " to 4");
        }
        assertThat(done).isEmpty();
        assertThat(format()).isEqualTo("rotamq store 1");
    }
}
