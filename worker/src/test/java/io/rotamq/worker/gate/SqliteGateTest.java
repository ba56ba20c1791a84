package io.rotamq.worker.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.worker.jdbc.JdbcOptions;
import io.rotamq.worker.jdbc.JdbcStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqliteGateTest extends JdbcGateContract {
    @TempDir Path directory;

    @Override
    String newDatabase() throws IOException {
        return "jdbc:sqlite:" + Files.createTempFile(directory, "store", ".db");
    }

    @Test
    void opensAFileWithPunctuationInItsName() {
        Path file = directory.resolve("my data?100%.db");
        JdbcStore.open(file).close();
        assertThat(file).isNotEmptyFile();
    }

    @Test
    void namesBadSettingsWithoutQuotingTheUrl() {
        assertThatThrownBy(() -> JdbcStore.open("jdbc:other:x?password=secret"))
                .hasMessageContaining("jdbc:postgresql:")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> JdbcStore.open("jdbc:sqlite::memory:"))
                .hasMessageContaining("needs a file");
        assertThatThrownBy(() -> JdbcOptions.DEFAULT.withTablePrefix("a;b"))
                .hasMessageContaining("table prefix");
    }
}
