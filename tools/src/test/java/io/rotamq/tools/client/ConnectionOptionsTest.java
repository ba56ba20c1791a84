package io.rotamq.tools.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The options that name a file with a secret. */
class ConnectionOptionsTest {
    @TempDir private Path directory;

    private Path saved(String text, String charset) throws IOException {
        return Files.writeString(directory.resolve("password"), text, Charset.forName(charset));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void readsAPasswordFileSavedOnWindows(String charset) throws IOException {
        Path file = saved("\uFEFFsésame\r\nsecond line", charset);
        assertThat(ConnectionOptions.firstLine("--password-file", file)).isEqualTo("sésame");
    }

    @Test
    void namesTheOptionOfAFileInAnotherEncoding() throws IOException {
        Path file = saved("sésame", "windows-1252");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConnectionOptions.firstLine("--password-file", file))
                .withMessageStartingWith("--password-file: " + file + ": the file is not UTF-8");
    }
}
