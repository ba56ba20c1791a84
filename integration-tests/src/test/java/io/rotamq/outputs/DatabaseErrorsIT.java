package io.rotamq.outputs;

import static io.rotamq.outputs.DatabasePool.INSERT;
import static io.rotamq.outputs.DatabasePool.TABLE;
import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.TestBroker;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.workers.runner.RunningWork;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever the database answers, a job holds up only its own key, or its ordered partition. */
class DatabaseErrorsIT {
    private static final String PARTITIONED =
            """
            CREATE TABLE job (serial serial, key text, n int) PARTITION BY RANGE (n);
            CREATE TABLE early PARTITION OF job FOR VALUES FROM (0) TO (100)
            """;
    private static final String CHECKED =
            "INSERT INTO job (key, n) VALUES (:key, checked(:payload))";

    private static TestBroker broker;

    @BeforeAll
    static void start(@TempDir Path data) {
        broker = ExactlyOnceIT.administered(data);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static DatabasePool pool(String type, String table) throws Exception {
        return new DatabasePool(broker, Postgres.shared().newSchema())
                .execute(table)
                .create(type, 1);
    }

    /** The function does this for the number 13. */
    private static DatabasePool failing(String type, String action) throws Exception {
        return pool(type, TABLE).execute(checked(action));
    }

    private static String checked(String action) {
        return "CREATE OR REPLACE FUNCTION checked(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN"
                + " IF n = 13 THEN %s; END IF; RETURN n; END $$".formatted(action);
    }

    private static void publish(DatabasePool pool, int from, int to) {
        pool.publish(
                IntStream.range(from, to).mapToObj(n -> pool.packet("k" + n, "" + n)).toList());
    }

    private static void awaitRows(DatabasePool pool, int count) {
        eventually(() -> assertThat(pool.jobs()).hasSize(count));
    }

    private static void skipTheFailingJob(DatabasePool pool) {
        eventually(() -> {
            pool.rotamq("groups", "jobs", pool.name, "--skip=all");
            assertThat(pool.deadLetters()).hasSize(1);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"XX000", "42501", "53200", "08006", "53100"})
    void aJobThatFailsWhileOthersSucceedIsListedWhateverTheCode(String code) throws Exception {
        DatabasePool pool = failing("key_shared", "RAISE 'no' USING ERRCODE = '" + code + "'");
        publish(pool, 0, 30);
        try (RunningWork work = pool.work(CHECKED)) {
            awaitRows(pool, 29);
            int[] next = {30};
            eventually(() -> {
                publish(pool, next[0], ++next[0]);
                assertThat(pool.failing()).as(work::log).singleElement().asString().endsWith("-13");
            });
            skipTheFailingJob(pool);
            assertThat(pool.deadLetters().getFirst()).contains(code);
        }
    }

    @Test
    void aJobThatEndsItsConnectionHoldsUpNoOtherKey() throws Exception {
        DatabasePool pool = failing("key_shared", "PERFORM pg_terminate_backend(pg_backend_pid())");
        publish(pool, 0, 30);
        try (RunningWork _ = pool.work(CHECKED)) {
            awaitRows(pool, 29);
        }
    }

    @Test
    void aFailingJobHoldsUpItsOrderedPartitionUntilItIsSkipped() throws Exception {
        DatabasePool pool = failing("failover", "RAISE 'no' USING ERRCODE = 'XX000'");
        publish(pool, 0, 30);
        try (RunningWork _ = pool.work(CHECKED)) {
            eventually(() -> assertThat(pool.failing()).hasSize(1));
            assertThat(pool.jobs()).hasSize(13);
            skipTheFailingJob(pool);
            awaitRows(pool, 29);
        }
        assertThat(pool.column("SELECT n FROM job ORDER BY serial"))
                .isSortedAccordingTo(Comparator.comparing(Integer::valueOf));
    }

    @Test
    void anErrorThatTheRowAlwaysGetsMakesADeadLetterAtOnce() throws Exception {
        DatabasePool pool = pool("failover", "CREATE TABLE tag (tag text PRIMARY KEY, q tsquery)");
        pool.publish(
                "a[{\"tag\":\"a\"},{\"tag\":\"a\"}]",
                "b[{\"tag\":\"b\",\"q\":\"& &\"}]",
                "c[{\"tag\":\"c\"}]");
        pool.drain(
                "INSERT INTO tag SELECT * FROM jsonb_to_recordset(:payload) AS j(tag text, q"
                        + " tsquery) ON CONFLICT (tag) DO UPDATE SET q = excluded.q");
        assertThat(pool.column("SELECT tag FROM tag")).containsExactly("c");
        assertThat(pool.deadLetters()).hasSize(2).anyMatch(each -> each.contains("21000"));
    }

    @Test
    void slowStatementsAreCommittedInSmallBatches() throws Exception {
        DatabasePool pool = pool("failover", TABLE);
        publish(pool, 0, 600);
        try (RunningWork work =
                pool.work(
                        "INSERT INTO job (key, n) SELECT :key, :payload::int FROM pg_sleep(0.1)")) {
            await().atMost(25, TimeUnit.SECONDS).until(() -> pool.jobs().size() > 20);
            assertThat(work.log()).doesNotContain("paused");
        }
        assertThat(pool.column("SELECT count(*) FROM job GROUP BY xmin::text"))
                .allMatch(rows -> Integer.parseInt(rows) <= 10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void jobsWaitForAMissingPartitionAndTheBrokerShowsWhy(String type) throws Exception {
        DatabasePool pool = pool(type, PARTITIONED);
        publish(pool, 100, 130);
        try (RunningWork _ = pool.work(INSERT)) {
            eventually(() ->
                    assertThat(pool.rotamq("groups", "show", pool.name, "--json"))
                            .contains("workers_paused", "1 worker is paused: no partition")
                            .doesNotContain("no_workers"));
            pool.execute("CREATE TABLE late PARTITION OF job FOR VALUES FROM (100) TO (200)");
            awaitRows(pool, 30);
            assertThat(pool.rotamq("groups", "show", pool.name, "--json"))
                    .doesNotContain("workers_paused");
        }
        assertThat(pool.deadLetters()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void aSingleRowThatFitsNoPartitionHoldsUpNoOtherKey(String type) throws Exception {
        DatabasePool pool = pool(type, PARTITIONED);
        publish(pool, 0, 7);
        pool.publish("x9999");
        publish(pool, 7, 20);
        try (RunningWork _ = pool.work(INSERT)) {
            awaitRows(pool, 20);
        }
    }

    @Test
    void aDeviceThatKeepsSendingBadValuesCostsNoFurtherTransactions() throws Exception {
        DatabasePool pool = pool("failover", TABLE);
        pool.publish(
                IntStream.range(0, 1_000)
                        .mapToObj(n -> pool.packet("k" + n % 20, n % 20 == 7 ? "nan" : "" + n))
                        .toList());
        pool.execute("ALTER TABLE job ADD transaction xid8 DEFAULT pg_current_xact_id()");
        pool.drain(INSERT);
        assertThat(pool.jobs()).hasSize(950);
        assertThat(pool.column("SELECT DISTINCT transaction FROM job")).hasSizeLessThan(30);
    }

    @Test
    void aConstraintThatFailsAtTheCommitCostsOnlyItsJob() throws Exception {
        DatabasePool pool =
                pool(
                        "failover",
                        "CREATE TABLE job (serial serial, key text, n int UNIQUE INITIALLY"
                                + " DEFERRED)");
        pool.publish("a1", "b2", "c1", "d3");
        pool.drain(INSERT);
        assertThat(pool.jobs()).containsExactly("a1", "b2", "d3");
        assertThat(pool.deadLetters()).hasSize(1);
    }

    @Test
    void aByteOrderMarkAndAFinalNulAreNamedWithTheirRemedy() throws Exception {
        String remedy = "convert_from(btrim(:bytes, '\\x00efbbbf'), 'UTF8')";
        String insert = "INSERT INTO job (key, n) VALUES (:key, (%s::jsonb->>'n')::int)";
        DatabasePool pool = pool("failover", TABLE);
        pool.publish("a\uFEFF{\"n\":1}", "b{\"n\":2}\0");
        assertThat(pool.drain(insert.formatted(":payload")))
                .contains("begins with a byte order mark", "ends with a NUL byte", remedy);
        pool.redrive();
        pool.drain(insert.formatted(remedy));
        assertThat(pool.jobs()).containsExactly("a1", "b2");
    }
}
