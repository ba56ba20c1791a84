package io.rotamq.outputs;

import static io.rotamq.outputs.DatabasePool.TABLE;
import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.Child;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.workers.runner.RunningWork;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A runner is killed or frozen at the worst moment, which a lock in its statement marks. */
class RunnerCrashIT {
    private static final String WAITING_INSERT =
            "INSERT INTO job (key, n) SELECT :key, :payload::int FROM"
                    + " pg_advisory_xact_lock_shared(65)";

    @TempDir private Path directory;

    private static Connection blockStatements(DatabasePool pool) throws SQLException {
        Connection holder = DriverManager.getConnection(pool.url);
        Fixtures.column(holder, "SELECT pg_advisory_lock(65)");
        return holder;
    }

    private static void awaitBlockedStatement(DatabasePool pool) {
        eventually(() ->
                assertThat(
                                pool.column(
                                        "SELECT 1 FROM pg_locks WHERE locktype = 'advisory'"
                                                + " AND NOT granted"))
                        .isNotEmpty());
    }

    @Test
    void whatTheBrokerNeverHeardOfIsNeitherRepeatedNorRevived() throws Exception {
        Path data = directory.resolve("data");
        String url = Postgres.shared().newSchema();
        DatabasePool pool;
        try (BrokerProcess broker = BrokerProcess.start(data, BrokerProcess.ADMINISTERED);
                RunnerProcesses runners = new RunnerProcesses(directory)) {
            pool =
                    new DatabasePool(broker.port(), broker.admin(), url)
                            .execute(TABLE)
                            .create("failover", 1);
            pool.publish("a1", "a-2", "a3");
            try (Connection _ = blockStatements(pool)) {
                runners.start(pool.arguments(url, "--sql", WAITING_INSERT));
                awaitBlockedStatement(pool);
                broker.signal("STOP");
            }
            // The runner may have been sent only part of the jobs, but it gets past the bad one.
            eventually(() ->
                    assertThat(
                                    Fixtures.column(
                                            url,
                                            "SELECT 1 FROM rotamq_checkpoint WHERE device"
                                                    + " LIKE 'job:%' AND next_sequence = 0"))
                            .hasSize(1));
        }
        pool.execute("ALTER TABLE job DROP CONSTRAINT job_n_check");
        try (TestBroker broker = ExactlyOnceIT.administered(data)) {
            DatabasePool again = pool.at(broker.port(), broker.admin());
            assertThat(again.drain(WAITING_INSERT)).contains("skipped");
            assertThat(again.jobs()).containsExactly("a1", "a3");
            assertThat(again.deadLetters()).singleElement().asString().contains("job_n_check");
        }
    }

    /** A large batch is sent in parts, so the server is left waiting for the rest of a request. */
    @Test
    @Tag("full")
    void aRunnerFrozenAmidABatchLosesItsLocksAndCommitsNothingLater() throws Exception {
        String[] jobs = IntStream.range(0, 200).mapToObj(n -> "a" + n).toArray(String[]::new);
        try (TestBroker broker = ExactlyOnceIT.administered(directory.resolve("data"));
                RunnerProcesses runners = new RunnerProcesses(directory)) {
            DatabasePool pool =
                    new DatabasePool(broker, Postgres.shared().newSchema())
                            .execute(TABLE)
                            .create("failover", 1);
            Child frozen =
                    runners.start(
                            pool.arguments(
                                    pool.url, "--sql", WAITING_INSERT, "--client-id=frozen"));
            pool.rotamq("groups", "pause", pool.name);
            pool.publish(
                    Stream.of(jobs)
                            .map(job -> pool.packet("a", job.substring(1) + " ".repeat(200_000)))
                            .toList());
            try (Connection _ = blockStatements(pool)) {
                pool.rotamq("groups", "resume", pool.name);
                awaitBlockedStatement(pool);
                frozen.signal("STOP");
            }
            broker.kick("frozen");
            try (RunningWork _ = pool.work(WAITING_INSERT)) {
                pool.awaitNoLag();
                frozen.signal("CONT");
                frozen.awaitOutput("trying again|paused");
            }
            assertThat(frozen.stop()).isZero();
            assertThat(pool.jobs()).containsExactly(jobs);
            assertThat(pool.deadLetters()).isEmpty();
        }
    }
}
