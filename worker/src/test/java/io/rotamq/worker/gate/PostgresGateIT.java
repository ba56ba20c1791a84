package io.rotamq.worker.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.worker.jdbc.JdbcOptions;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.store.StoreException;
import io.rotamq.worker.testkit.Postgres;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

class PostgresGateIT extends JdbcGateContract {
    @Override
    String newDatabase() throws Exception {
        return Postgres.shared().newSchema();
    }

    @Test
    void aFrozenOwnerLosesItsLeaseAndCannotCommit() throws Exception {
        List<Long> tokens = new ArrayList<>();
        var successor =
                fromOne()
                        .build((event, tx) -> {
                            tokens.add(tx.fencingToken());
                            insert(event, tx);
                        });
        offer(successor, 1, 3);
        try (JdbcStore brief =
                JdbcStore.open(url, JdbcOptions.DEFAULT.withLease(Duration.ofSeconds(1)))) {
            var frozen =
                    Gate.ordered(brief, Bootstrap.startAt(1))
                            .build((event, tx) -> {
                                tokens.add(tx.fencingToken());
                                insert(event, tx);
                                // Blocks until this effect's own lease has expired.
                                offer(successor, 2);
                            });
            assertThatThrownBy(() -> offer(frozen, 2)).isInstanceOf(StoreException.class);
            assertThat(offer(frozen, 2)).containsExactly(Outcome.DUPLICATE);
        }
        assertThat(effects()).containsExactly("A/0/1", "A/0/2", "A/0/3");
        assertThat(tokens).hasSize(4).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aConstraintThatFailsAtCommitIsAHandlerFailure() {
        database.execute("ALTER TABLE effect ADD UNIQUE (id) DEFERRABLE INITIALLY DEFERRED");
        var gate = fromOne().build((event, tx) -> insert(a(1), tx));
        assertThatThrownBy(() -> offer(gate, 1, 2)).isInstanceOf(HandlerException.class);
        assertThat(store.checkpoint(A).orElseThrow().next()).isEqualTo(2);
    }

    @Test
    void anEffectThatSwallowsAnSqlErrorDoesNotCountAsCommitted() {
        var gate =
                fromOne()
                        .build((event, tx) ->
                                assertThatThrownBy(() -> tx.update("nonsense"))
                                        .isInstanceOf(SQLException.class));
        assertThatThrownBy(() -> offer(gate, 1)).isInstanceOf(HandlerException.class);
    }

    @Test
    void borrowsFromADataSource() throws Exception {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setURL(url);
        try (JdbcStore pooled = JdbcStore.open(source, JdbcOptions.DEFAULT)) {
            offer(Gate.ordered(pooled, Bootstrap.startAt(1)).build(JdbcGateContract::insert), 2, 1);
        }
        assertThat(effects()).hasSize(2);
    }
}
