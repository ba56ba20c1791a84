package io.rotamq.formats.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files of text, as editors save them. */
class TextFileTest {
    @TempDir private Path directory;

    private Path saved(String text, String charset) throws IOException {
        return Files.writeString(directory.resolve("file"), text, Charset.forName(charset));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsTheEncodingThatAByteOrderMarkNames(String charset) throws IOException {
        for (String text : new String[] {"", "a", "sésame\r\n設備"}) {
            assertThat(TextFile.read(saved("\uFEFF" + text, charset), 1)).isEqualTo(text);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "sésame\n"})
    void readsUtf8WithoutAMark(String text) throws IOException {
        assertThat(TextFile.read(saved(text, "UTF-8"), 1)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({
        "sésame, windows-1252",
        "café, windows-1252",
        "sesame, UTF-16LE",
        "sesame, UTF-16BE"
    })
    void refusesAnotherEncodingWithoutAMark(String text, String charset) throws IOException {
        Path file = saved(text, charset);
        assertThatIOException()
                .isThrownBy(() -> TextFile.read(file, 1))
                .withMessage(file + ": the file is not UTF-8 text; save it as UTF-8");
    }

    @Test
    void refusesAFileBeyondItsLimit() throws IOException {
        assertThat(TextFile.read(saved("a".repeat(1 << 20), "UTF-8"), 1)).hasSize(1 << 20);
        Path file = saved("a".repeat((1 << 20) + 1), "UTF-8");
        assertThatIOException()
                .isThrownBy(() -> TextFile.read(file, 1))
                .withMessage(file + ": the file exceeds the limit of 1 MiB");
    }
}
