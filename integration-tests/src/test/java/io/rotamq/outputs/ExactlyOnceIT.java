package io.rotamq.outputs;

import static io.rotamq.outputs.DatabasePool.INSERT;
import static io.rotamq.outputs.DatabasePool.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.PgBouncer;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.workers.runner.RunningWork;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bad rows, redrives and replays: no row is lost, and none is written twice. */
class ExactlyOnceIT {
    private static TestBroker broker;

    @TempDir private Path directory;

    @BeforeAll
    static void start(@TempDir Path data) {
        broker = administered(data);
    }

    static TestBroker administered(Path data) {
        return TestBroker.durable(data, "admin.enabled=true", "admin.port=0");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static DatabasePool pool(String type) throws Exception {
        return new DatabasePool(broker, Postgres.shared().newSchema()).execute(TABLE).create(type);
    }

    private static String[] jobs(int count) {
        return IntStream.range(0, count)
                .mapToObj(n -> "abc".charAt(n % 3) + "" + n)
                .toArray(String[]::new);
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void aBadRowCostsNoOtherAndIsAppliedOnceWhenItIsFixedAndRedriven(String type) throws Exception {
        DatabasePool pool = pool(type);
        pool.publish("a1", "a-2", "a3", "bx", "a4");
        pool.drain(INSERT);
        assertThat(pool.jobs()).containsExactly("a1", "a3", "a4");
        assertThat(pool.deadLetters())
                .hasSize(2)
                .anyMatch(letter -> letter.contains("violates check constraint"))
                .anyMatch(letter -> letter.contains("invalid input syntax for type integer"));

        pool.execute("ALTER TABLE job DROP CONSTRAINT job_n_check");
        // The database would take the row now, but later ones have been applied.
        pool.rotamq("groups", "seek", pool.name, "earliest");
        pool.drain(INSERT);
        assertThat(pool.jobs()).containsExactly("a1", "a3", "a4");
        assertThat(pool.deadLetters()).filteredOn(letter -> letter.contains("violates")).hasSize(2);

        pool.redrive();
        pool.drain(INSERT);
        assertThat(pool.jobs()).containsExactly("a1", "a3", "a4", "a-2");
        assertThat(pool.deadLetters())
                .isNotEmpty()
                .allMatch(letter -> letter.contains("invalid input"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void aReplayWritesNothingUnlessItIsAskedFor(String type) throws Exception {
        DatabasePool pool = pool(type);
        pool.publish(jobs(120));
        assertThat(pool.drain(INSERT)).doesNotContain("skipped");
        pool.rotamq("groups", "seek", pool.name, "earliest");
        assertThat(pool.drain(INSERT)).contains("skipped 120 jobs", "--checkpoint");
        assertThat(pool.jobs()).containsExactlyInAnyOrder(jobs(120));

        pool.execute("TRUNCATE job").rotamq("groups", "seek", pool.name, "earliest");
        pool.drain(INSERT, "--checkpoint=second");
        assertThat(pool.jobs()).containsExactlyInAnyOrder(jobs(120));
        assertThat(pool.deadLetters()).isEmpty();
    }

    @Test
    void aRunningRunnerFollowsAChangedColumn() throws Exception {
        DatabasePool pool = pool("key_shared");
        try (RunningWork _ = pool.work("INSERT INTO job (key, n) VALUES (:key, :payload)")) {
            // Enough transactions for the driver to keep the statement at the server.
            pool.publish("a1.5", "a1", "a2", "a3", "a4", "a5", "a6", "a7");
            pool.awaitNoLag();
            pool.execute("ALTER TABLE job ALTER n TYPE numeric").redrive();
            pool.awaitNoLag();
        }
        assertThat(pool.jobs()).hasSize(8).endsWith("a1.5");
    }

    @Test
    void aJobThatTheBrokerGaveUpIsAppliedByItsRedrive() throws Exception {
        DatabasePool pool = pool("failover");
        pool.execute(
                "CREATE FUNCTION checked(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN IF n = 2"
                        + " THEN RAISE 'not yet'; END IF; RETURN n; END $$");
        pool.publish("a1", "a2", "a3");
        pool.drain("INSERT INTO job (key, n) VALUES (:key, checked(:payload))");
        assertThat(pool.deadLetters()).singleElement().asString().contains("not yet");
        pool.redrive();
        pool.drain(INSERT);
        assertThat(pool.jobs()).containsExactly("a1", "a3", "a2");
    }

    @Test
    void refusesCheckpointsOfAnotherType() throws Exception {
        DatabasePool pool = pool("failover");
        pool.publish("a1");
        pool.drain(INSERT);
        pool.rotamq("groups", "set", pool.name, "--type=key_shared");
        pool.publish("a2");
        assertThat(pool.refusal(INSERT)).contains("checkpoints per partition", "--checkpoint NAME");
        pool.drain(INSERT, "--checkpoint=keys");
        assertThat(pool.jobs()).containsExactly("a1", "a2");
    }

    @Test
    void aSharedGroupNeedsAtLeastOnce() throws Exception {
        DatabasePool pool = pool("shared");
        pool.publish("a1", "ax", "a2");
        assertThat(pool.refusal(INSERT)).contains("type is shared", "--at-least-once");
        pool.drain(INSERT, "--at-least-once");
        assertThat(pool.jobs()).containsExactlyInAnyOrder("a1", "a2");
        assertThat(pool.deadLetters()).hasSize(1);
    }

    @Test
    void aPlainGroupNeedsAtLeastOnce() throws Exception {
        DatabasePool pool = new DatabasePool(broker, Postgres.shared().newSchema()).execute(TABLE);
        String filter = "$share/plain/" + pool.name + "/#";
        List<String> output = List.of("--database", pool.url, "--sql", INSERT);
        try (RunningWork work = new RunningWork(broker.port(), filter, output)) {
            assertThat(work.exitStatus()).isEqualTo(2);
            assertThat(work.log()).contains("no durable group", "--at-least-once");
        }
        try (RunningWork work = new RunningWork(broker.port(), filter, output, "--at-least-once")) {
            work.awaitSubscribed().awaitLog(":key is NULL");
            pool.publish("a1");
            RunningWork.eventually(
                    () -> assertThat(pool.column("SELECT n FROM job")).containsExactly("1"));
        }
    }

    @Test
    void poolsAndBrokersShareADatabase() throws Exception {
        DatabasePool first = pool("failover");
        first.rotamq(
                "groups",
                "create",
                "second",
                first.name + "/#",
                "--key=topic-level:2",
                "--type=failover");
        first.publish("a1");
        first.drain(INSERT);
        drain(broker, "second", first.url);
        try (TestBroker other = administered(directory)) {
            DatabasePool elsewhere = new DatabasePool(other, first.url);
            elsewhere.rotamq(
                    "groups",
                    "create",
                    "second",
                    first.name + "/#",
                    "--key=topic-level:2",
                    "--type=failover");
            elsewhere.publish(List.of(first.packet("a", "2")));
            drain(other, "second", first.url);
        }
        assertThat(first.jobs()).containsExactly("a1", "a1", "a2");
    }

    private static void drain(TestBroker at, String group, String url) {
        List<String> arguments =
                Commands.of(
                        "--group",
                        group,
                        "--broker=127.0.0.1:" + at.port(),
                        "--until-empty",
                        "--database",
                        url,
                        "--sql",
                        INSERT);
        try (RunningWork work = new RunningWork(arguments)) {
            DatabasePool.assertExits(work, 0);
        }
    }

    @Test
    void twoRunnersWorkThroughPgBouncerInTransactionMode() throws Exception {
        try (PgBouncer pooler = new PgBouncer(directory, 2)) {
            DatabasePool pool = new DatabasePool(broker, pooler.url).create("key_shared");
            Fixtures.execute(pooler.directUrl, TABLE);
            try (RunningWork _ = pool.work(INSERT, "--concurrency=2").awaitSubscribed();
                    RunningWork _ = pool.work(INSERT, "--concurrency=2").awaitSubscribed()) {
                pool.publish("ax");
                pool.publish(jobs(150));
                pool.awaitNoLag();
            }
            assertThat(
                            Fixtures.column(
                                    pooler.directUrl,
                                    "SELECT key || n FROM job ORDER BY key, serial"))
                    .containsExactlyElementsOf(
                            List.of(jobs(150)).stream()
                                    .sorted(Comparator.comparingInt(job -> job.charAt(0)))
                                    .toList());
            assertThat(pool.deadLetters()).hasSize(1);
        }
    }

    @Test
    void aKilledRunnerLeavesNoCopyOfSqliteInTheTemporaryFolder() throws Exception {
        String url = "jdbc:sqlite:" + directory.resolve("a.db").toUri();
        DatabasePool pool =
                new DatabasePool(broker, url)
                        .execute("CREATE TABLE job (key TEXT)")
                        .create("failover");
        pool.publish("a1");
        try (var processes = new RunnerProcesses(directory)) {
            String insert = "INSERT INTO job VALUES (:key)";
            Child runner =
                    processes.start(pool.arguments(url, "--sql", insert, "--status-interval=50ms"));
            runner.awaitOutput("1 done");
            runner.kill();

            assertThat(processes.temporary()).isEmptyDirectory();
        }
    }

    @Test
    void sqliteHasTheSameGuarantee() throws Exception {
        Path file = directory.resolve("my jobs.db");
        DatabasePool pool =
                new DatabasePool(broker, "jdbc:sqlite:" + file.toUri()).create("failover");
        pool.execute(
                "CREATE TABLE job (serial INTEGER PRIMARY KEY, key TEXT, n INT CHECK (n >= 0))");
        String insert = "INSERT INTO job (key, n) VALUES (:key, :payload->>'$')";
        pool.publish("a1", "a-2", "a{", "a3");
        try (RunningWork work =
                new RunningWork(
                        pool.arguments(file.toString(), "--sql", insert, "--until-empty"))) {
            DatabasePool.assertExits(work, 0);
            assertThat(work.log()).contains("CHECK constraint failed", "malformed JSON");
        }
        pool.rotamq("groups", "seek", pool.name, "earliest");
        assertThat(pool.drain(insert)).contains("skipped 2 jobs");
        assertThat(pool.jobs()).containsExactly("a1", "a3");
        assertThat(pool.refusal("INSERT INTO job VALUE (1)")).contains("syntax error");
        assertThat(pool.refusal("INSERT INTO job (n) VALUES (@n)")).contains("begin with a colon");
        assertThat(pool.refusal("SELECT :key")).contains("must return no rows");
    }
}
