package io.rotamq.outputs;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.process.Commands;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.workers.runner.RunningWork;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A durable group on the topics NAME/KEY, whose stream keeps its jobs, and its database. */
final class DatabasePool {
    static final String INSERT = "INSERT INTO job (key, n) VALUES (:key, :payload::int)";
    static final String TABLE = "CREATE TABLE job (serial serial, key text, n int CHECK (n >= 0))";

    private static final int WINDOW = 20;

    final String name;
    final String url;

    private final int port;
    private final String admin;

    DatabasePool(TestBroker broker, String url) {
        this(broker.port(), broker.admin(), url);
    }

    DatabasePool(int port, Admin admin, String url) {
        this(Fresh.topic(), port, closed(admin), url);
    }

    DatabasePool(ClusterNode node, String url) {
        this(Fresh.topic(), node.port(), node.admin().url(), url);
    }

    private DatabasePool(String name, int port, String admin, String url) {
        this.name = name;
        this.port = port;
        this.url = url;
        this.admin = admin;
    }

    private static String closed(Admin admin) {
        try (admin) {
            return admin.url();
        }
    }

    /** The same group with another database. */
    DatabasePool into(String otherUrl) {
        return new DatabasePool(name, port, admin, otherUrl);
    }

    /** The same pool after its broker has been restarted. */
    DatabasePool at(int newPort, Admin newAdmin) {
        return new DatabasePool(name, newPort, closed(newAdmin), url);
    }

    DatabasePool at(ClusterNode node) {
        return new DatabasePool(name, node.port(), node.admin().url(), url);
    }

    /** With one attempt, so that a job which is charged one becomes a dead letter. */
    DatabasePool create(String type) {
        return create(type, 1, "--max-attempts=1");
    }

    DatabasePool create(String type, int partitions, String... options) {
        rotamq(
                "streams",
                "create",
                name,
                "--topic",
                name + "/#",
                "--key=topic-level:2",
                "--partitions",
                partitions);
        rotamq(
                "groups",
                "create",
                name,
                name + "/#",
                "--key=topic-level:2",
                "--type",
                type,
                "--max-inflight=1000",
                List.of(options));
        return this;
    }

    String rotamq(Object... arguments) {
        return Cli.output(
                Commands.of(Commands.of(arguments), "--admin", admin).toArray(String[]::new));
    }

    /** Each job is a one-letter key and then the payload. */
    void publish(String... jobs) {
        publish(Stream.of(jobs).map(job -> packet(job.substring(0, 1), job.substring(1))).toList());
    }

    PublishPacket packet(String key, String payload) {
        return PublishPacket.of(name + "/" + key, payload);
    }

    void publish(List<PublishPacket> packets) {
        try (RawClient publisher = RawClient.connect(port)) {
            publisher.connect(ConnectPacket.v5("meter"));
            for (int from = 0; from < packets.size(); from += WINDOW) {
                int count = Math.min(WINDOW, packets.size() - from);
                for (int i = 0; i < count; i++) {
                    publisher.send(packets.get(from + i).qos(1, i + 1));
                }
                for (int i = 0; i < count; i++) {
                    assertThat(publisher.expect(Type.PUBACK).code()).isLessThan(0x80);
                }
            }
        }
    }

    List<String> arguments(String database, Object... more) {
        return Commands.of(
                "--group",
                name,
                "--broker=127.0.0.1:" + port,
                "--database",
                database,
                Commands.of(more));
    }

    RunningWork work(String sql, Object... more) {
        return new RunningWork(arguments(url, "--sql", sql, Commands.of(more)));
    }

    /** Works until the group has no unfinished job, and returns the runner's log. */
    String drain(String sql, Object... more) {
        try (RunningWork work = work(sql, "--until-empty", Commands.of(more))) {
            assertExits(work, 0);
            return work.log();
        }
    }

    /** The log of a runner that exits with 2. */
    String refusal(String sql, Object... more) {
        try (RunningWork work = work(sql, more)) {
            assertExits(work, 2);
            return work.log();
        }
    }

    static void assertExits(RunningWork work, int status) {
        try {
            assertThat(work.exitStatus()).as(work::log).isEqualTo(status);
        } catch (CompletionException e) {
            throw new AssertionError("the runner has not ended:\n" + work.log(), e);
        }
    }

    long lag() throws IOException {
        URI group = URI.create(admin + "/api/v1/streams/" + name + "/subscriptions/" + name);
        try (InputStream in = group.toURL().openStream()) {
            return JsonMapper.shared().readTree(in).required("lag").asLong();
        }
    }

    void awaitNoLag() {
        eventually(() -> assertThat(lag()).isZero());
    }

    /** The dead letters that await a decision, each as JSON. */
    List<String> deadLetters() {
        return json("groups", "dead-letters", name)
                .required("items")
                .valueStream()
                .map(JsonNode::toString)
                .toList();
    }

    void redrive() {
        rotamq("groups", "dead-letters", name, "--redrive=all");
    }

    /** The ids of the jobs that are listed as failing. */
    List<String> failing() {
        return json("groups", "jobs", name, "--state=failing")
                .required("items")
                .findValuesAsString("id");
    }

    /** Copies all tables of the schema at one moment, as a backup or a lagging standby has them. */
    void saveDatabase() throws SQLException {
        execute(
                """
                BEGIN ISOLATION LEVEL REPEATABLE READ;
                DROP TABLE IF EXISTS saved_job, saved_checkpoint;
                CREATE TABLE saved_job AS TABLE job;
                CREATE TABLE saved_checkpoint AS TABLE rotamq_checkpoint;
                COMMIT
                """);
    }

    /** Takes the database back to {@link #saveDatabase}, without ending any session. */
    void restoreDatabase() throws SQLException {
        execute(
                """
                BEGIN;
                TRUNCATE rotamq_checkpoint, job;
                INSERT INTO job TABLE saved_job;
                INSERT INTO rotamq_checkpoint TABLE saved_checkpoint;
                COMMIT
                """);
    }

    private JsonNode json(Object... arguments) {
        return JsonMapper.shared().readTree(rotamq(Commands.of(arguments), "--json"));
    }

    DatabasePool execute(String sql) throws SQLException {
        Fixtures.execute(url, sql);
        return this;
    }

    List<String> column(String query) throws SQLException {
        return Fixtures.column(url, query);
    }

    /** The jobs in {@link #TABLE}, in the order in which they were applied. */
    List<String> jobs() throws SQLException {
        return column("SELECT key || n FROM job ORDER BY serial");
    }
}
