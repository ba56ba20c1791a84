package io.rotamq.outputs;

import static io.rotamq.outputs.DatabasePool.INSERT;
import static io.rotamq.outputs.DatabasePool.TABLE;
import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Main;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.workers.runner.RunningWork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An outage or a wrong set-up pauses the runner. The group allows one attempt, and none is used.
 */
class DatabaseOutageIT {
    private static final String PASSWORD = "s3cret/+@:";

    private static TestBroker broker;

    @TempDir private Path directory;
    private DatabasePool pool;

    @BeforeAll
    static void start(@TempDir Path data) {
        broker = ExactlyOnceIT.administered(data);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @BeforeEach
    void createPool() throws Exception {
        pool = new DatabasePool(broker, Postgres.shared().newSchema());
        pool.create("failover", 1, "--max-attempts=1");
    }

    private void awaitJobs(String... jobs) {
        eventually(() -> assertThat(pool.jobs()).containsExactly(jobs));
        pool.awaitNoLag();
        assertThat(pool.deadLetters()).isEmpty();
    }

    @Test
    void jobsWaitForAMissingTableAndForACrashedServer() throws Exception {
        pool.publish("a1");
        try (RunningWork work = pool.work(INSERT)) {
            work.awaitLog("relation \"job\" does not exist");
            pool.execute(TABLE);
            awaitJobs("a1");
            work.awaitLog("rotamq: PostgreSQL runs with fsync=off");

            Postgres.shared().crash();
            try {
                pool.publish("a2", "a3");
                work.awaitLog("refused");
            } finally {
                Postgres.shared().start();
            }
            awaitJobs("a1", "a2", "a3");
        }
    }

    @Test
    void jobsWaitForAGrant() throws Exception {
        String role = newRole();
        pool.execute(TABLE).execute("GRANT ALL ON job, job_serial_seq TO " + role);
        pool.publish("a1");
        String url = pool.url.replace("user=test", "user=" + role);
        try (RunningWork work = new RunningWork(pool.arguments(url, "--sql", INSERT))) {
            work.awaitLog("cannot create the tables for checkpoints");
            pool.execute("GRANT CREATE ON SCHEMA " + schema() + " TO " + role);
            awaitJobs("a1");

            pool.execute("REVOKE INSERT ON job FROM " + role).publish("a2");
            work.awaitLog("permission denied for table job");
            pool.execute("GRANT INSERT ON job TO " + role);
            awaitJobs("a1", "a2");
        }
    }

    @Test
    @Tag("full")
    void jobsWaitUntilAStandbyIsPromoted() throws Exception {
        pool.execute(TABLE).publish("a1");
        try (Postgres standby = Postgres.shared().standby()) {
            String url = pool.url.replace(":" + Postgres.shared().port, ":" + standby.port);
            try (RunningWork work = new RunningWork(pool.arguments(url, "--sql", INSERT))) {
                work.awaitLog("the server is read-only");
                Fixtures.execute(url, "SELECT pg_promote()");
                pool.awaitNoLag();
            }
            assertThat(Fixtures.column(url, "SELECT n FROM job")).containsExactly("1");
        }
    }

    @Test
    void aWrongPasswordIsReadAgainAndReachesNoLog() throws Exception {
        String url =
                "postgresql://"
                        + guardedRole()
                        + ":s3cret@127.0.0.1:"
                        + Postgres.shared().port
                        + "/postgres";
        Path file = Files.writeString(directory.resolve("password"), "wrong-s3cret\n");
        pool.publish("a1");
        try (RunningWork work =
                new RunningWork(
                        pool.arguments(url, "--sql", INSERT, "--database-password-file", file))) {
            work.awaitLog("password authentication failed");
            Files.writeString(file, PASSWORD + "\r\n");
            awaitJobs("a1");
            assertThat(work.log()).doesNotContain("s3cret");
        }
    }

    @Test
    @Tag("full")
    void takesPostgresVariablesAndItsPasswordFile() throws Exception {
        String role = guardedRole();
        Path passwords =
                Files.writeString(
                        directory.resolve("pgpass"),
                        "127.0.0.1:*:postgres:" + role + ":" + PASSWORD.replace(":", "\\:") + "\n");
        for (Map<String, String> password :
                List.of(
                        Map.of("PGPASSWORD", PASSWORD),
                        Map.of("PGPASSFILE", passwords.toString()))) {
            pool.publish("a1");
            ProcessBuilder runner =
                    Commands.builder(
                            BrokerLauncher.forTests(Main.class)
                                    .command(
                                            "work",
                                            pool.arguments(
                                                    "postgresql://",
                                                    "--sql",
                                                    INSERT,
                                                    "--until-empty")));
            runner.environment().putAll(password);
            runner.environment()
                    .putAll(
                            Map.of(
                                    "PGHOST",
                                    Fixtures.HOST,
                                    "PGPORT",
                                    "" + Postgres.shared().port,
                                    "PGDATABASE",
                                    "postgres",
                                    "PGUSER",
                                    role));
            Child child = new Child(runner, directory.resolve("log"));
            try {
                assertThat(child.awaitStatus(Wait.LIMIT)).isZero();
                assertThat(child.output()).doesNotContain("s3cret");
            } finally {
                child.kill();
            }
        }
        awaitJobs("a1", "a1");
    }

    private String schema() throws Exception {
        return pool.column("SELECT current_schema()").getFirst();
    }

    private String newRole() throws Exception {
        String role = "role_" + schema();
        pool.execute("CREATE ROLE " + role + " LOGIN PASSWORD '" + PASSWORD + "'");
        pool.execute("GRANT USAGE ON SCHEMA " + schema() + " TO " + role);
        return role;
    }

    /** A role that may do all, once it has given its password. */
    private String guardedRole() throws Exception {
        String role = newRole();
        pool.execute(TABLE).execute("ALTER ROLE " + role + " SUPERUSER");
        pool.execute("ALTER ROLE " + role + " SET search_path = " + schema());
        Path rules = Path.of(pool.column("SHOW hba_file").getFirst());
        Files.writeString(
                rules,
                "host all " + role + " 127.0.0.1/32 scram-sha-256\n" + Files.readString(rules));
        String loaded = pool.column("SELECT pg_conf_load_time()").getFirst();
        pool.execute("SELECT pg_reload_conf()");
        eventually(
                () -> assertThat(pool.column("SELECT pg_conf_load_time()")).doesNotContain(loaded));
        return role;
    }
}
