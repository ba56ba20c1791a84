package io.rotamq.worker.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.jdbc.JdbcOptions;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.jdbc.JdbcTransaction;
import io.rotamq.worker.testkit.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRollbackThatAnEffectIgnoresLosesNoOtherEffect(boolean viaConnection) throws Exception {
        String database = newDatabase();
        try (JdbcStore sqlite = JdbcStore.open(database)) {
            sqlite.execute("CREATE TABLE t (v INT UNIQUE ON CONFLICT ROLLBACK CHECK (v > 0))");
            var lenient =
                    Gate.ordered(sqlite, Bootstrap.startAt(1))
                            .build((event, tx) -> tryInsert(tx, event.text(), viaConnection));
            lenient.offer(Event.of("A", 1, "1"));
            assertThat(lenient.offer(Event.of("B", 1, "0"))).isEqualTo(Outcome.COMMITTED);
            Event before = Event.of("A", 2, "2");
            Event early = Event.of("A", 4, "4");
            Event after = Event.of("A", 3, "3");
            var batch =
                    Stream.of(before, Event.of("B", 2, "1"), early, after)
                            .map(event -> lenient.prepare(event, false))
                            .toList();

            assertThatThrownBy(() -> lenient.commit(batch)).isInstanceOf(HandlerException.class);
            Stream.of(before, early, after).forEach(lenient::offer);
            assertThat(Fixtures.column(database, "SELECT v FROM t ORDER BY rowid"))
                    .containsExactly("1", "2", "3", "4");
        }
    }

    private static void tryInsert(JdbcTransaction tx, String value, boolean viaConnection) {
        String insert = "INSERT INTO t VALUES (" + value + ")";
        try {
            if (!viaConnection) {
                tx.update(insert);
                return;
            }
            try (Statement statement = tx.connection().createStatement()) {
                statement.execute(insert);
            }
        } catch (SQLException e) {
            assertThat(e.getMessage()).contains("constraint");
        }
    }
}
