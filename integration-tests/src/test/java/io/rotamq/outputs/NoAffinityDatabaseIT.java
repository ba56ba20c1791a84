package io.rotamq.outputs;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.Child;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.workers.runner.RunningWork;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Several runners with {@code --database}, in a group whose keys pass from one to another. */
class NoAffinityDatabaseIT {
    private static final String KEYS = "abcde";

    @TempDir private static Path data;
    @AutoClose private static TestBroker broker;
    @TempDir private Path directory;

    @BeforeAll
    static void start() {
        broker = ExactlyOnceIT.administered(data);
    }

    private static DatabasePool withTable(DatabasePool pool) throws SQLException {
        String serial = pool.url.contains("sqlite") ? "INTEGER PRIMARY KEY" : "serial";
        return pool.execute(
                "CREATE TABLE job (serial " + serial + ", key text, n int, runner text)");
    }

    private static DatabasePool pool(String url) throws SQLException {
        return withTable(new DatabasePool(broker, url)).create("key_shared", 2, "--affinity=none");
    }

    private String sqlite(String file) {
        return "jdbc:sqlite:" + directory.resolve(file).toUri();
    }

    private static String insert(String runner) {
        return "INSERT INTO job (key, n, runner) VALUES (:key, CAST(:payload AS int), '%s')"
                .formatted(runner);
    }

    private static RunningWork work(DatabasePool pool, String runner) {
        return pool.work(insert(runner), "--batch=2").awaitSubscribed();
    }

    /** The jobs with these numbers of each key, as a backlog that the runners get at once. */
    private static void publish(DatabasePool pool, int from, int to) {
        pool.rotamq("groups", "pause", pool.name);
        pool.publish(
                IntStream.range(from * KEYS.length(), to * KEYS.length())
                        .mapToObj(n -> KEYS.charAt(n % KEYS.length()) + "" + n / KEYS.length())
                        .toArray(String[]::new));
        pool.rotamq("groups", "resume", pool.name);
    }

    /**
     * Returns how many jobs each key has had. One backlog is not enough: while the others wait for
     * SQLite's lock, the runner that has it is the only free one, and keeps its keys.
     */
    private static int workUntilKeysHaveChangedRunner(DatabasePool pool) throws SQLException {
        String pairs = "SELECT DISTINCT key || runner FROM job";
        int done = 0;
        while (done < 500 && pool.column(pairs).size() <= 2 * KEYS.length()) {
            publish(pool, done, done + 10);
            pool.awaitNoLag();
            done += 10;
        }
        assertThat(pool.column(pairs))
                .as("keys have changed their runner")
                .hasSizeGreaterThan(2 * KEYS.length());
        return done;
    }

    private static void assertOneRowEachInOrder(DatabasePool pool, int each) throws SQLException {
        List<String> numbers = IntStream.range(0, each).mapToObj(String::valueOf).toList();
        for (int i = 0; i < KEYS.length(); i++) {
            char key = KEYS.charAt(i);
            assertThat(pool.column("SELECT n FROM job WHERE key = '" + key + "' ORDER BY serial"))
                    .isEqualTo(numbers);
        }
        assertThat(pool.deadLetters()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachJobIsOneRowThroughAKillAndAReplay(boolean postgres) throws Exception {
        DatabasePool pool = pool(postgres ? Postgres.shared().newSchema() : sqlite("jobs.db"));
        try (RunningWork first = work(pool, "first");
                RunningWork second = work(pool, "second");
                RunnerProcesses processes = new RunnerProcesses(directory)) {
            Child victim =
                    processes.start(
                            pool.arguments(pool.url, "--sql", insert("victim"), "--batch=2"));
            int done = workUntilKeysHaveChangedRunner(pool);

            publish(pool, done, done + 100);
            String backlog = "SELECT runner FROM job WHERE n >= " + done;
            eventually(() -> assertThat(pool.column(backlog)).contains("victim"));
            victim.kill();
            pool.awaitNoLag();
            assertOneRowEachInOrder(pool, done + 100);

            pool.rotamq("groups", "seek", pool.name, "earliest");
            publish(pool, done + 100, done + 110);
            pool.awaitNoLag();

            assertOneRowEachInOrder(pool, done + 110);
            assertThat(first.log() + second.log()).doesNotContain("gone back in time");
        }
    }

    @Test
    void aRestoredDatabaseGetsItsLostRowsBackInOrder() throws Exception {
        DatabasePool pool = pool(Postgres.shared().newSchema());
        try (RunningWork first = work(pool, "first");
                RunningWork second = work(pool, "second");
                RunningWork third = work(pool, "third")) {
            publish(pool, 0, 20);
            pool.awaitNoLag();
            pool.saveDatabase();
            publish(pool, 20, 40);
            pool.awaitNoLag();

            pool.restoreDatabase();
            publish(pool, 40, 60);

            eventually(() -> assertOneRowEachInOrder(pool, 60));
            pool.awaitNoLag();
            assertOneRowEachInOrder(pool, 60);
            assertThat(first.log() + second.log() + third.log())
                    .contains("gone back in time")
                    .doesNotContain("writing to a copy");
        }
    }
}
