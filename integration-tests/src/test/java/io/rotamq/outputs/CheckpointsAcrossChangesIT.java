package io.rotamq.outputs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.TestBroker;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.workers.runner.RunningWork;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Redrives, replays and restores that reach back before a change of the group. */
class CheckpointsAcrossChangesIT {
    private static final String INSERT = DatabasePool.INSERT;

    private static TestBroker broker;

    @BeforeAll
    static void start(@TempDir Path data) {
        broker = ExactlyOnceIT.administered(data);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static DatabasePool pool() throws Exception {
        DatabasePool pool =
                new DatabasePool(broker, Postgres.shared().newSchema()).execute(DatabasePool.TABLE);
        run(pool, "groups create @ @/# --key topic-level:2 --keep 1h --max-attempts 1");
        return pool;
    }

    private static void run(DatabasePool pool, String command) {
        pool.rotamq(List.of(command.replace("@", pool.name).split(" ")));
    }

    private static List<String> rows(DatabasePool pool) throws Exception {
        return pool.column("SELECT n FROM job");
    }

    /** Replays the group for a worker that fails, so that each job gets one more dead letter. */
    private static void giveAllUp(DatabasePool pool) {
        run(pool, "groups replay @ --since earliest");
        try (RunningWork work =
                new RunningWork(
                        List.of(
                                "--group=" + pool.name,
                                "--broker=127.0.0.1:" + broker.port(),
                                "--until-empty",
                                "--",
                                "false"))) {
            work.exitStatus();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--key topic", "--filter @/+", "--partitions 2 --type failover"})
    void aJobThatIsRedrivenAfterAChangeIsOneRow(String change) throws Exception {
        DatabasePool pool = pool();
        pool.publish("a1", "b-1");
        pool.drain(INSERT);
        giveAllUp(pool);
        assertThat(pool.deadLetters()).as("one of an applied job, two of a refused one").hasSize(3);
        run(pool, "groups set @ --discard --wait " + change);

        pool.execute("ALTER TABLE job DROP CONSTRAINT job_n_check").redrive();
        assertThat(pool.drain(INSERT)).doesNotContain("missing");
        run(pool, "groups replay @ --since earliest");
        pool.drain(INSERT);
        assertThat(rows(pool)).containsExactlyInAnyOrder("1", "-1");

        giveAllUp(pool);
        run(pool, "groups set @ --discard --wait --filter @/+/# --key client-id");
        pool.redrive();
        assertThat(pool.drain(INSERT)).contains("skipped").doesNotContain("missing");
        assertThat(rows(pool)).containsExactlyInAnyOrder("1", "-1");

        run(pool.execute("TRUNCATE job"), "groups replay @ --since earliest");
        assertThat(pool.drain(INSERT, "--checkpoint=second"))
                .contains("stream " + pool.name + " at offsets up to 1");
        assertThat(rows(pool)).containsExactlyInAnyOrder("1", "-1");
        assertThat(pool.deadLetters()).isEmpty();
    }

    /** The saved database has the job 0, and lacks 1 and 2. */
    private static DatabasePool changedAfterABackup() throws Exception {
        DatabasePool pool = pool();
        pool.publish("a0");
        pool.drain(INSERT);
        pool.saveDatabase();
        pool.publish("a1", "a2");
        pool.drain(INSERT);
        run(pool, "groups set @ --discard --wait --filter @/+ --key topic");
        return pool;
    }

    @Test
    void aRestoreBeforeTheFirstLaterJobNamesTheMissingJobsOnce() throws Exception {
        DatabasePool pool = changedAfterABackup();
        pool.restoreDatabase();

        pool.publish("a3");
        assertThat(pool.drain(INSERT)).contains("stream " + pool.name + " at offsets 1 to 2");
        pool.publish("a4");
        assertThat(pool.drain(INSERT)).doesNotContain("missing");
    }

    @Test
    void aRestoreUnderARunnerReplaysTheLaterJobsAndNamesTheEarlierOnes() throws Exception {
        DatabasePool pool = changedAfterABackup();
        try (RunningWork work = pool.work(INSERT)) {
            pool.publish("a3");
            RunningWork.eventually(() -> assertThat(rows(pool)).hasSize(4));
            assertThat(work.log()).doesNotContain("missing");

            pool.restoreDatabase();
            pool.publish("a4");

            work.awaitLog("stream " + pool.name + " at offsets 1 to 2");
            RunningWork.eventually(() -> assertThat(rows(pool)).containsExactly("0", "3", "4"));
        }
    }
}
