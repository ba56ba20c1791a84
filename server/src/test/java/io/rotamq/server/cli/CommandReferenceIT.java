package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Keeps the command reference current. */
class CommandReferenceIT {
    private static final Path PAGE = Path.of("../docs/reference/commands.md");

    @Test
    void saysWhatTheCommandsSay() throws Exception {
        String text = CommandReference.text();
        if (System.getProperty("reference.write") != null) {
            Files.writeString(PAGE, text);
        }

        assertThat(Files.readString(PAGE))
                .as("%s is out of date; run this test with -Dreference.write", PAGE)
                .isEqualTo(text);
    }
}
