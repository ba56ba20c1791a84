package io.rotamq.worker.gate;

import static io.rotamq.worker.gate.GateContract.offer;
import static io.rotamq.worker.gate.Outcome.COMMITTED;
import static io.rotamq.worker.testkit.Fixtures.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.StoreClient.Source;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.store.StoreException;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.PortForwarder;
import io.rotamq.worker.testkit.Postgres;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The store when a real PostgreSQL crashes or fails over. */
class PostgresFailureIT {
    private Postgres postgres;
    private String url;

    @BeforeEach
    void createTables() throws Exception {
        postgres = Postgres.shared();
        url = postgres.newSchema();
        try (JdbcStore store = JdbcStore.open(url)) {
            store.execute("CREATE TABLE effect (id TEXT)");
        }
    }

    @ParameterizedTest
    @EnumSource
    void acceptedRecordsSurviveACrashWithSynchronousCommitOff(Source source) throws Exception {
        // Without the delay, the background writer would usually hide an asynchronous commit.
        configure("SET wal_writer_delay = '10s'");
        try (StoreClient worker = StoreClient.open(source, withSynchronousCommit("off"))) {
            var gate = worker.gate(JdbcGateContract::insert);
            assertThat(offer(gate, 1, 2, 3, 4, 5, 6, 7, 8)).containsOnly(COMMITTED);
            assertThat(offer(gate, 10)).containsExactly(Outcome.PARKED);

            postgres.crash();
            postgres.start();
        } finally {
            configure("RESET wal_writer_delay");
        }
        assertThat(column(url, "SELECT id FROM effect")).hasSize(8);
        assertThat(column(url, "SELECT sequence FROM rotamq_parked")).containsExactly("10");
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "local", "remote_apply"})
    void aCommitRaisesOnlyTheLevelOffAndOnlyForItself(String level) throws Exception {
        try (StoreClient worker = StoreClient.open(Source.URL, withSynchronousCommit(level))) {
            worker.store()
                    .execute(
                            """
                            CREATE TABLE seen (level TEXT);
                            CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                              INSERT INTO seen VALUES (current_setting('synchronous_commit'));
                              RETURN NULL; END $$;
                            CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON effect
                              INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note()
                            """);
            List<String> inEffect = new ArrayList<>();
            var gate =
                    worker.gate((event, tx) -> {
                        inEffect.addAll(column(tx.connection(), "SHOW synchronous_commit"));
                        JdbcGateContract.insert(event, tx);
                    });
            offer(gate, 1, 2);

            assertThat(inEffect).containsExactly(level, level);
        }
        assertThat(column(url, "SELECT level FROM seen"))
                .containsOnly(level.equals("off") ? "on" : level);
    }

    @Test
    void reconnectsWhenTheAddressNoLongerPointsAtAStandby() throws Exception {
        try (Postgres standby = postgres.standby()) {
            for (Source source : Source.values()) {
                leavesTheStandby(source, standby);
            }
        }
        assertThat(column(url, "SELECT id FROM effect")).hasSize(Source.values().length);
    }

    private void leavesTheStandby(Source source, Postgres standby) throws Exception {
        Event event = Event.of(source.name(), 1, "payload");
        try (PortForwarder address = new PortForwarder(standby.port);
                StoreClient worker =
                        StoreClient.open(
                                source, url.replace(":" + postgres.port, ":" + address.port()))) {
            var gate = worker.gate(JdbcGateContract::insert);
            address.pointAt(postgres.port);

            assertThatThrownBy(() -> gate.offer(event))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("read-only");
            assertThat(gate.offer(event)).as(source.name()).isEqualTo(COMMITTED);
        }
    }

    private String withSynchronousCommit(String level) {
        return url + "&options=-c%20synchronous_commit%3D" + level;
    }

    private void configure(String change) throws Exception {
        Fixtures.execute(url, "ALTER SYSTEM " + change);
        column(url, "SELECT pg_reload_conf()");
    }
}
