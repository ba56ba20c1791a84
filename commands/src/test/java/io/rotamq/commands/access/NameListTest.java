package io.rotamq.commands.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists of user names as people save them. */
class NameListTest {
    @TempDir Path directory;

    private List<String> read(String text) throws IOException {
        return NameList.read(Files.writeString(directory.resolve("names"), text), _ -> {});
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pump-1\npümp:2",
                "\uFEFFpump-1\r\n\r\npümp:2\r\n",
                "# the fleet\n  pump-1\u00a0\n\"pümp:2\"\npump-1\n",
                "```csv\ndevice_id\npump-1\npümp:2\n```",
                "sep=;\nUser Name;;\npump-1;;\n;;\npümp:2;;\n"
            })
    void readsOneNamePerLine(String text) throws IOException {
        assertThat(read(text)).containsExactly("pump-1", "pümp:2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\nb,secret", "a\nb\tc", "a\nExported on Monday", "a\nb\u200bc"})
    void refusesALineThatMayNotBeAName(String text) {
        assertThatThrownBy(() -> read(text)).hasMessageContaining("names:2: ");
    }
}
