package io.rotamq.runner.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** libpq's password file. */
class PasswordFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void findsAPasswordInAFileSavedOnWindows(String charset, @TempDir Path home)
            throws IOException {
        Path file = home.resolve(PasswordFile.DEFAULT);
        Files.writeString(
                file, "\uFEFFdb:*:*:ann:sésame\r\n*:*:*:*:other", Charset.forName(charset));

        assertThat(PasswordFile.find(file, List.of("db", "5432", "app", "ann")))
                .isEqualTo("sésame");
        assertThat(PasswordFile.find(file, List.of("db", "5432", "app", "bob"))).isEqualTo("other");
    }
}
