package io.rotamq.worker.gate;

import static io.rotamq.worker.gate.GateContract.offer;
import static io.rotamq.worker.gate.Outcome.COMMITTED;
import static io.rotamq.worker.testkit.Fixtures.column;
import static io.rotamq.worker.testkit.Fixtures.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.StoreClient.Source;
import io.rotamq.worker.jdbc.JdbcTransaction;
import io.rotamq.worker.testkit.PgBouncer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.PGStatement;

/** The store behind a real PgBouncer, whose clients all share one server session. */
class PgBouncerIT {
    private static final String NAMED_STATEMENTS = "SELECT statement FROM pg_prepared_statements";
    private static final String SESSION_STATE =
            """
            SELECT name || '=' || setting FROM pg_settings WHERE source = 'session'
            UNION ALL SELECT 'advisory lock' FROM pg_locks
              WHERE locktype = 'advisory' AND pid = pg_backend_pid()
            UNION ALL SELECT statement FROM pg_prepared_statements
            """;

    @AutoClose private PgBouncer pooler;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        pooler = new PgBouncer(directory, 1);
        execute(pooler.url, "CREATE TABLE effect (id TEXT)");
    }

    @ParameterizedTest
    @CsvSource({"URL,''", "DATA_SOURCE,''", "URL,&prepareThreshold=1&defaultRowFetchSize=10"})
    void twoWorkersStoreAllThatTheyAcceptAndLeaveNoSessionState(Source source, String options)
            throws Exception {
        List<String> before = column(pooler.url, SESSION_STATE);
        try (StoreClient first = StoreClient.open(source, pooler.url + options);
                StoreClient second = StoreClient.open(source, pooler.url + options)) {
            for (int sequence = 1; sequence <= 21; sequence++) {
                StoreClient worker = sequence % 2 == 0 ? first : second;
                Event event = GateContract.a(sequence);
                assertThatThrownBy(() -> worker.gate(PgBouncerIT::insertAndFail).offer(event))
                        .isInstanceOf(HandlerException.class);
                assertThat(worker.gate(JdbcGateContract::insert).offer(event)).isEqualTo(COMMITTED);
            }
            assertThat(column(pooler.url, SESSION_STATE)).isEqualTo(before);
        }
        assertThat(effects()).hasSize(21).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @EnumSource
    void aCommitNeverRunsTheRollbackOfAnotherClient(Source source) throws Exception {
        try (StoreClient worker = StoreClient.open(source, pooler.url)) {
            giveEveryNameToRollback();

            assertThat(offer(worker.gate(JdbcGateContract::insert), 1, 2, 3))
                    .containsOnly(COMMITTED);
        }
        assertThat(effects()).hasSize(3);
    }

    @Test
    void statementsThatTheApplicationNamedOnAPooledConnectionAreNotReused() throws Exception {
        // Creating the tables through the pool would also make the driver forget its names.
        StoreClient.open(Source.URL, pooler.directUrl).close();
        HikariDataSource pool = StoreClient.pool(pooler.url + "&prepareThreshold=1");
        try (Connection connection = pool.getConnection();
                PreparedStatement insert =
                        connection.prepareStatement("INSERT INTO effect VALUES (?)")) {
            connection.setAutoCommit(false);
            insert.setString(1, "the application's");
            insert.execute();
            connection.commit();
        }
        assertThat(column(pooler.url, NAMED_STATEMENTS)).contains("COMMIT");

        try (StoreClient worker = StoreClient.on(pool)) {
            giveEveryNameToRollback();
            offer(worker.gate(JdbcGateContract::insert), 1, 2, 3);
        }
        assertThat(effects()).hasSize(4);
    }

    @Test
    void aDirectConnectionKeepsItsNamedStatements() {
        try (StoreClient worker = StoreClient.open(Source.URL, pooler.directUrl)) {
            offer(worker.gate(JdbcGateContract::insert), 1, 2, 3, 4, 5, 6);

            Effect<Event, JdbcTransaction> inspect =
                    (event, tx) ->
                            assertThat(column(tx.connection(), NAMED_STATEMENTS))
                                    .contains("INSERT INTO effect VALUES ($1)");
            assertThat(offer(worker.gate(inspect), 7)).containsExactly(COMMITTED);
        }
    }

    /** Leaves the server session as another client would whose transactions had all failed. */
    private void giveEveryNameToRollback() throws SQLException {
        execute(pooler.url, "DEALLOCATE ALL");
        // Downwards, because the driver closes the names that it skips.
        for (int i = 3; i >= 0; i--) {
            try (Connection other = DriverManager.getConnection(pooler.url)) {
                other.setAutoCommit(false);
                // The driver numbers its statements, so this moves ROLLBACK to the next free name.
                for (int used = 0; used < i; used++) {
                    skipName(other, used);
                }
                column(other, "SELECT 1");
                other.rollback();
            }
        }
        assertThat(column(pooler.url, NAMED_STATEMENTS)).hasSize(4).containsOnly("ROLLBACK");
    }

    /** The syntax error uses up a name without defining it. */
    private static void skipName(Connection connection, int number) throws SQLException {
        connection.setAutoCommit(true);
        try (PreparedStatement statement = connection.prepareStatement("nonsense " + number)) {
            statement.unwrap(PGStatement.class).setPrepareThreshold(1);
            assertThatThrownBy(statement::execute).isInstanceOf(SQLException.class);
        }
        connection.setAutoCommit(false);
    }

    private static void insertAndFail(Event event, JdbcTransaction tx) throws SQLException {
        JdbcGateContract.insert(event, tx);
        throw new IllegalStateException("the effect failed");
    }

    private List<String> effects() throws SQLException {
        return column(pooler.directUrl, "SELECT id FROM effect");
    }
}
