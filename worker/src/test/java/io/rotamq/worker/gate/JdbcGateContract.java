package io.rotamq.worker.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.jdbc.JdbcOptions;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.jdbc.JdbcTransaction;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.testkit.Fixtures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a database adds to the gate: effect and checkpoint commit together or not at all. */
abstract class JdbcGateContract extends GateContract<JdbcTransaction> {
    String url;
    JdbcStore database;

    abstract String newDatabase() throws Exception;

    @BeforeEach
    void open() throws Exception {
        url = newDatabase();
        database = JdbcStore.open(url);
        database.execute("CREATE TABLE effect (id TEXT)");
        store = database;
    }

    @AfterEach
    void close() {
        database.close();
    }

    static void insert(Event event, JdbcTransaction tx) throws SQLException {
        tx.update("INSERT INTO effect VALUES (?)", event.id());
    }

    List<String> effects() throws SQLException {
        return Fixtures.column(url, "SELECT id FROM effect ORDER BY id");
    }

    @Test
    void aFailingEffectRollsBackItsWholeBatch() throws Exception {
        var gate =
                fromOne()
                        .build((event, tx) -> {
                            insert(event, tx);
                            if (event.sequence() == 2) {
                                tx.update("INSERT INTO missing VALUES (1)");
                            }
                        });
        assertThatThrownBy(() ->
                        gate.commit(List.of(gate.prepare(a(1), false), gate.prepare(a(2), false))))
                .isInstanceOf(HandlerException.class);
        assertThat(effects()).isEmpty();
        assertThat(offer(gate, 1)).containsExactly(Outcome.COMMITTED);
    }

    @Test
    void batchedStatementsKeepTheirPlaceAmongOthers() throws Exception {
        var gate =
                fromOne()
                        .build((event, tx) -> {
                            tx.batch("INSERT INTO effect VALUES (?)", "" + event.sequence());
                            if (event.sequence() == 2) {
                                tx.update("UPDATE effect SET id = id || '!'");
                            }
                        });
        gate.commit(Stream.of(a(1), a(2), a(3)).map(event -> gate.prepare(event, false)).toList());
        assertThat(effects()).containsExactly("1!", "2!", "3");
    }

    @Test
    void aFailedBatchFailsTheTransactionEvenIfTheEffectCatchesIt() {
        var gate =
                fromOne()
                        .build((event, tx) -> {
                            tx.batch("INSERT INTO missing VALUES (1)");
                            assertThatThrownBy(() -> insert(event, tx))
                                    .isInstanceOf(SQLException.class);
                        });
        assertThatThrownBy(() -> offer(gate, 1))
                .isInstanceOf(HandlerException.class)
                .hasMessageContaining("missing");
    }

    @Test
    void anEffectCannotCommitWithoutTheCheckpoint() throws Exception {
        var gate =
                fromOne()
                        .build((event, tx) -> {
                            tx.connection().close();
                            insert(event, tx);
                            tx.connection().commit();
                        });
        assertThatThrownBy(() -> offer(gate, 1)).hasMessageContaining("must not call commit");
        assertThat(effects()).isEmpty();
    }

    @Test
    void theTokenFencesAnOwnerThatLostItsLock() throws Exception {
        try (Lease<JdbcTransaction> former = store.acquire(List.of(A))) {
            former.transaction().connection().unwrap(Connection.class).rollback();
            offer(fromOne().build(JdbcGateContract::insert), 1);
            insert(a(1), former.transaction());
            assertThatThrownBy(() -> former.commit(List.of(former.checkpoint(A))))
                    .hasMessageContaining("fenced");
        }
        assertThat(effects()).containsExactly("A/0/1");
    }

    @Test
    void checkpointsAndParkedRecordsSurviveARestart() throws Exception {
        offer(fromOne().build(JdbcGateContract::insert), 1, 3);
        database.close();
        store = database = JdbcStore.open(url);
        offer(fromOne().build(JdbcGateContract::insert), 1, 2);
        assertThat(effects()).containsExactly("A/0/1", "A/0/2", "A/0/3");
    }

    @Test
    void poolsWithDifferentPrefixesAreIndependent() {
        offer(fromOne().build(JdbcGateContract::insert), 1);
        try (JdbcStore other = JdbcStore.open(url, JdbcOptions.DEFAULT.withTablePrefix("other_"))) {
            assertThat(other.checkpoint(A)).isEmpty();
        }
    }

    @Test
    void workersCanInitialiseOneDatabaseAtTheSameTime() throws Exception {
        String fresh = newDatabase();
        assertThat(
                        concurrently(() -> {
                            try (JdbcStore opened = JdbcStore.open(fresh)) {
                                return Gate.ordered(opened, Bootstrap.startAt(1))
                                        .build((event, tx) -> {})
                                        .offer(a(1));
                            }
                        }))
                .containsOnlyOnce(Outcome.COMMITTED);
    }
}
