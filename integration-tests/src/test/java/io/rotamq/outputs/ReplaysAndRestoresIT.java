package io.rotamq.outputs;

import static io.rotamq.outputs.DatabasePool.INSERT;
import static io.rotamq.outputs.DatabasePool.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.TestCluster;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.workers.runner.RunningWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays, and a database or broker that has gone back in time: each job is one row. */
class ReplaysAndRestoresIT {
    private static TestBroker broker;

    @TempDir private Path directory;

    @BeforeAll
    static void start(@TempDir Path data) {
        broker = ExactlyOnceIT.administered(data);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static DatabasePool pool() throws Exception {
        return new DatabasePool(broker, Postgres.shared().newSchema()).execute(TABLE);
    }

    private static String[] jobs(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(n -> "abc".charAt(n % 3) + "" + n)
                .toArray(String[]::new);
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void aRebuildAppliesARedrivenJobOnce(String type) throws Exception {
        DatabasePool pool = pool().create(type);
        pool.publish("a-1");
        pool.publish(jobs(0, 150));
        pool.drain(INSERT);
        pool.execute("ALTER TABLE job DROP CONSTRAINT job_n_check").redrive();
        pool.drain(INSERT);

        pool.execute("TRUNCATE job").rotamq("groups", "seek", pool.name, "earliest");
        pool.drain(INSERT, "--checkpoint=second");

        assertThat(pool.jobs()).hasSize(151).doesNotHaveDuplicates();
        assertThat(
                        pool.column(
                                "SELECT count(*) FROM rotamq_checkpoint WHERE device LIKE"
                                        + " 'offsets:%'"))
                .as("the broker says that a key's offsets have no job between them")
                .containsExactly("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void aSeekToJobsThatWereNeverAppliedSkipsNone(String type) throws Exception {
        DatabasePool pool = pool().create(type);
        pool.publish(jobs(0, 20));
        pool.rotamq("groups", "seek", pool.name, "latest", "--yes");
        pool.publish(jobs(20, 30));
        pool.drain(INSERT);
        assertThat(pool.jobs()).hasSize(10);

        pool.rotamq("groups", "seek", pool.name, "earliest");
        assertThat(pool.drain(INSERT)).contains("skipped 10 jobs", "never applied");
        assertThat(pool.deadLetters()).hasSize(20);
        pool.redrive();
        pool.drain(INSERT);

        assertThat(pool.jobs()).containsExactlyInAnyOrder(jobs(0, 30));
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void lostCommitsAreReplayedInOrderAfterAllHaveRestarted(String type) throws Exception {
        DatabasePool pool;
        try (TestBroker first = ExactlyOnceIT.administered(directory)) {
            pool = new DatabasePool(first, Postgres.shared().newSchema()).execute(TABLE);
            pool.create(type).publish(jobs(0, 30));
            pool.drain(INSERT);
            pool.saveDatabase();
            pool.publish(jobs(30, 60));
            pool.drain(INSERT);
        }
        pool.restoreDatabase();
        try (TestBroker second = ExactlyOnceIT.administered(directory)) {
            pool = pool.at(second.port(), second.admin());
            pool.publish("d60");

            assertThat(pool.drain(INSERT)).contains("gone back in time").doesNotContain("missing");

            assertThat(pool.column("SELECT n FROM job")).hasSize(61).doesNotHaveDuplicates();
            assertThat(pool.column("SELECT n FROM job WHERE key = 'a' ORDER BY serial"))
                    .isSortedAccordingTo(Comparator.comparing(Integer::valueOf));
            assertThat(pool.deadLetters()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void lostCommitsThatTheStreamHasNotKeptAreNamed(String type) throws Exception {
        DatabasePool pool = pool();
        pool.rotamq(
                "groups",
                "create",
                pool.name,
                pool.name + "/#",
                "--key=topic-level:2",
                "--type",
                type);
        try (RunningWork work = pool.work(INSERT)) {
            pool.publish(jobs(0, 10));
            pool.awaitNoLag();
            pool.saveDatabase();
            pool.publish(jobs(10, 20));
            RunningWork.eventually(() ->
                    assertThat(pool.rotamq("streams", "show", pool.name, "--json"))
                            .containsPattern("(?m)^  \"messages\" ?: 0|,\"messages\":0"));
            pool.restoreDatabase();
            pool.publish(jobs(20, 30));
            work.awaitLog("no longer has them: those at offsets 10 to 19");
            pool.awaitNoLag();
        }
        assertThat(pool.jobs()).hasSize(20).contains(jobs(20, 30));
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void aSeekToJobsFromBeforeARestartAppliesNoneAfterLaterOnes(String type) throws Exception {
        DatabasePool pool;
        try (TestBroker first = ExactlyOnceIT.administered(directory)) {
            pool = new DatabasePool(first, Postgres.shared().newSchema()).execute(TABLE);
            pool.create(type).publish(jobs(0, 6));
            pool.rotamq("groups", "seek", pool.name, "latest", "--yes");
        }
        try (TestBroker second = ExactlyOnceIT.administered(directory)) {
            pool = pool.at(second.port(), second.admin());
            pool.publish(jobs(6, 12));
            pool.drain(INSERT);

            pool.rotamq("groups", "seek", pool.name, "earliest");

            assertThat(pool.drain(INSERT)).contains("skipped 6 jobs", "never applied");
            assertThat(pool.jobs()).containsExactlyInAnyOrder(jobs(6, 12));
            assertThat(pool.deadLetters()).hasSize(6);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void aDatabaseFromBeforeARestartIsReplayedFromWhereItEnds(String type) throws Exception {
        DatabasePool pool;
        try (TestBroker first = ExactlyOnceIT.administered(directory)) {
            pool = new DatabasePool(first, Postgres.shared().newSchema()).execute(TABLE);
            pool.create(type).publish(jobs(0, 30));
            pool.drain(INSERT);
            pool.publish(jobs(30, 31));
            pool.drain(INSERT);
            pool.saveDatabase();
            pool.publish(jobs(31, 40));
        }
        try (TestBroker second = ExactlyOnceIT.administered(directory)) {
            pool = pool.at(second.port(), second.admin());
            pool.publish(jobs(40, 50));
            pool.drain(INSERT);
            pool.restoreDatabase();
            pool.publish(jobs(50, 51));

            assertThat(pool.drain(INSERT)).containsPattern("from offset 3[01]\\b");

            assertThat(pool.jobs()).containsExactlyInAnyOrder(jobs(0, 51));
            assertThat(pool.deadLetters()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void restartsOfTheBrokerAddNoCheckpoints(String type) throws Exception {
        DatabasePool pool = null;
        List<List<String>> rows = new ArrayList<>();
        for (int start = 0; start < 3; start++) {
            try (TestBroker restarted = ExactlyOnceIT.administered(directory)) {
                pool =
                        pool == null
                                ? new DatabasePool(restarted, Postgres.shared().newSchema())
                                        .execute(TABLE)
                                        .create(type)
                                : pool.at(restarted.port(), restarted.admin());
                pool.rotamq("groups", "seek", pool.name, "earliest");
                pool.publish(jobs(6 * start, 6 * start + 6));
                pool.drain(INSERT);

                assertThat(pool.jobs()).containsExactlyInAnyOrder(jobs(0, 6 * start + 6));
                rows.add(
                        pool.column(
                                "SELECT device || generation FROM rotamq_checkpoint ORDER BY 1"));
            }
        }
        assertThat(rows).containsOnly(rows.getFirst());
    }

    /** As a dump that is restored in another place. */
    private static DatabasePool copyOf(DatabasePool pool) throws Exception {
        DatabasePool copy = pool.into(Postgres.shared().newSchema()).execute(TABLE);
        JdbcStore.open(copy.url).close();
        String schema = pool.column("SELECT current_schema()").getFirst();
        return copy.execute("INSERT INTO job TABLE " + schema + ".job")
                .execute("INSERT INTO rotamq_checkpoint TABLE " + schema + ".rotamq_checkpoint");
    }

    @Test
    void aDumpThatIsRestoredElsewhereGetsTheRowsThatItLacks() throws Exception {
        DatabasePool pool = pool().create("key_shared");
        pool.publish(jobs(0, 10));
        pool.drain(INSERT);
        DatabasePool restored = copyOf(pool);
        pool.publish(jobs(10, 20));
        pool.drain(INSERT);

        pool.publish(jobs(20, 21));
        restored.drain(INSERT);

        assertThat(restored.jobs()).containsExactlyInAnyOrder(jobs(0, 21));
    }

    @Test
    void aRestoreFromBeforeTheFirstCheckpointIsNoticed() throws Exception {
        DatabasePool pool = pool().create("failover");
        pool.publish(jobs(0, 10));
        pool.drain(INSERT);

        pool.execute("TRUNCATE job, rotamq_checkpoint").publish(jobs(10, 11));
        pool.drain(INSERT);

        assertThat(pool.jobs()).containsExactly(jobs(0, 11));
    }

    @Test
    void runnersOnTwoCopiesOfADatabaseStopReplayingAndSayWhy() throws Exception {
        DatabasePool pool = pool().create("key_shared");
        pool.drain(INSERT);
        DatabasePool copy = copyOf(pool);
        String[] jobs =
                IntStream.range(0, 1_000)
                        .mapToObj(n -> (char) ('a' + n % 26) + "" + n)
                        .toArray(String[]::new);
        try (RunningWork one = pool.work(INSERT);
                RunningWork other = copy.work(INSERT)) {
            one.awaitLog("working on");
            other.awaitLog("working on");
            pool.publish(jobs);
            pool.awaitNoLag();

            assertThat(one.log() + other.log()).contains("writing to a copy of it");
        }
        assertThat(Stream.concat(pool.jobs().stream(), copy.jobs().stream())).contains(jobs);
    }

    @Test
    @Tag("full")
    void onThreeReplicasEachNodeReplaysLostCommitsAndShowsAPause() throws Exception {
        String url = Postgres.shared().newSchema();
        try (TestCluster cluster =
                new TestCluster(directory, "cluster.replicas=3", "cluster.replication.slots=1")) {
            cluster.start("n1", "n2", "n3");
            cluster.awaitSettled();
            DatabasePool first =
                    new DatabasePool(cluster.node("n1"), url).execute(TABLE).create("key_shared");
            first.publish(jobs(0, 10));
            first.drain(INSERT);
            int published = 10;
            for (ClusterNode node : cluster.running()) {
                DatabasePool pool = first.at(node);
                pool.saveDatabase();
                pool.publish(jobs(published, published += 10));
                pool.drain(INSERT);
                pool.restoreDatabase();
                pool.publish(jobs(published, ++published));
                pool.drain(INSERT);
                assertThat(pool.jobs()).containsExactlyInAnyOrder(jobs(0, published));
            }
            try (RunningWork _ =
                    first.at(cluster.node("n2")).work("INSERT INTO absent VALUES (:key)")) {
                RunningWork.eventually(() ->
                        assertThat(first.rotamq("groups", "show", first.name))
                                .contains("1 worker is paused"));
            }
        }
    }

    @Test
    @Tag("full")
    void aPromotedStandbyGetsTheRowsThatItLacks() throws Exception {
        DatabasePool pool = pool().create("key_shared");
        pool.publish(jobs(0, 100));
        pool.drain(INSERT);
        try (Postgres standby = Postgres.shared().standby()) {
            String url = pool.url.replace(":" + Postgres.shared().port, ":" + standby.port);
            Fixtures.execute(url, "SELECT pg_promote()");
            pool.publish(jobs(100, 200));
            pool.drain(INSERT);
            pool.publish(jobs(200, 300));
            try (RunningWork work =
                    new RunningWork(pool.arguments(url, "--sql", INSERT, "--until-empty"))) {
                DatabasePool.assertExits(work, 0);
            }
            assertThat(Fixtures.column(url, "SELECT key || n FROM job"))
                    .containsExactlyInAnyOrder(jobs(0, 300));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void theJobsOfTwoBrokersFromOneImageAreNotTakenForRepeats(String type) throws Exception {
        Path original = directory.resolve("original");
        Path copy = directory.resolve("copy");
        DatabasePool pool;
        try (TestBroker image = ExactlyOnceIT.administered(original)) {
            pool =
                    new DatabasePool(image, Postgres.shared().newSchema())
                            .execute(TABLE)
                            .create(type);
        }
        copy(original, copy);
        try (TestBroker first = ExactlyOnceIT.administered(original);
                TestBroker second = ExactlyOnceIT.administered(copy)) {
            DatabasePool one = pool.at(first.port(), first.admin());
            DatabasePool other = pool.at(second.port(), second.admin());
            one.publish(jobs(0, 30));
            one.drain(INSERT);
            other.publish(jobs(30, 60));
            other.drain(INSERT);
            assertThat(pool.jobs()).containsExactlyInAnyOrder(jobs(0, 60));

            // These are older than what the database has at their offsets.
            other.publish(jobs(60, 70));
            one.publish(jobs(70, 100));
            one.drain(INSERT);
            other.drain(INSERT);
            assertThat(pool.jobs()).containsExactlyInAnyOrder(jobs(0, 100));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void aRestartedCopyOfABrokerHasNoneOfItsOwnJobsSkipped(String type) throws Exception {
        Path original = directory.resolve("original");
        Path copy = directory.resolve("copy");
        DatabasePool pool;
        try (TestBroker image = ExactlyOnceIT.administered(original)) {
            pool =
                    new DatabasePool(image, Postgres.shared().newSchema())
                            .execute(TABLE)
                            .create(type);
            pool.publish(jobs(0, 3));
        }
        copy(original, copy);
        try (TestBroker second = ExactlyOnceIT.administered(copy)) {
            pool.at(second.port(), second.admin()).publish(jobs(3, 103));
        }
        try (TestBroker first = ExactlyOnceIT.administered(original)) {
            DatabasePool one = pool.at(first.port(), first.admin());
            one.publish(jobs(103, 203));
            one.drain(INSERT);
        }
        try (TestBroker second = ExactlyOnceIT.administered(copy)) {
            DatabasePool other = pool.at(second.port(), second.admin());
            other.drain(INSERT);
            assertThat(pool.jobs()).containsExactlyInAnyOrder(jobs(0, 203));
        }
    }

    private static void copy(Path original, Path copy) throws IOException {
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(original.relativize(file)));
            }
        }
    }
}
