package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleBroker.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.Commands;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.workers.runner.RunningWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The checkpoints of {@code rotamq work --database}, with the broker whose jobs they refer to. The
 * assertions read only the user's table, so the checkpoints' tables are free to change.
 *
 * <p>A job is written as its one-letter key and its payload. The table refuses negative numbers.
 */
final class SampleRunner {
    /** Each has groups of its own in the broker. */
    enum Database {
        SQLITE,
        POSTGRES
    }

    private enum Checkpoints {
        PER_KEY,
        PER_PARTITION,
        /** Per partition, under a name and in tables that the user chose. */
        NAMED
    }

    private static final String TABLE =
            "CREATE TABLE job (id %s PRIMARY KEY, pool text, key text, n integer CHECK (n > 0))";
    private static final String SIGNED = "CAST(:payload AS integer)";
    private static final String ABSOLUTE = "abs(" + SIGNED + ")";

    /** Two keys alternate, so each has more gaps in its offsets than a checkpoint keeps. */
    private static final List<String> ALTERNATING =
            IntStream.rangeClosed(1, 40).boxed().flatMap(n -> Stream.of("a" + n, "b" + n)).toList();

    private final SampleBroker broker;
    private final Checkpoints checkpoints;
    private final String url;
    private final String group;

    private SampleRunner(
            SampleBroker broker, Database database, Checkpoints checkpoints, String url) {
        this.broker = broker;
        this.checkpoints = checkpoints;
        this.url = url;
        this.group = (database + "_" + checkpoints).toLowerCase(Locale.ROOT);
    }

    static List<String> write(Path directory) throws Exception {
        String sqlite = sqliteUrl(directory);
        String postgres = Postgres.shared().newSchema();
        Fixtures.execute(sqlite, TABLE.formatted("integer"));
        Fixtures.execute(postgres, TABLE.formatted("serial"));
        try (CliProcess process = CliProcess.broker(directory, List.of(), "--data=data")) {
            SampleBroker broker = SampleBroker.open(process);
            for (Checkpoints checkpoints : Checkpoints.values()) {
                new SampleRunner(broker, Database.SQLITE, checkpoints, sqlite).fill();
                new SampleRunner(broker, Database.POSTGRES, checkpoints, postgres).fill();
            }
        }
        Files.writeString(
                directory.resolve(SampleCheckpoints.POSTGRES),
                SampleCheckpoints.dump(postgres, directory));
        RecordingClock.save(directory);
        return List.of(
                "data", SampleCheckpoints.SQLITE, SampleCheckpoints.POSTGRES, RecordingClock.FILE);
    }

    static void assertWhole(Path directory, Database database) throws Exception {
        try (CliProcess process =
                CliProcess.broker(directory, RecordingClock.wrapper(directory), "--data=data")) {
            String url =
                    switch (database) {
                        case SQLITE -> sqliteUrl(directory);
                        case POSTGRES -> SampleCheckpoints.loadDump(directory);
                    };
            for (Checkpoints checkpoints : Checkpoints.values()) {
                new SampleRunner(SampleBroker.open(process), database, checkpoints, url)
                        .assertEachJobIsAppliedOnce();
            }
        }
    }

    private void fill() throws IOException {
        String type = checkpoints == Checkpoints.PER_KEY ? "key_shared" : "failover";
        int partitions = checkpoints == Checkpoints.NAMED ? 3 : 1;
        broker.json(
                "streams create %1$s --topic=%1$s/# --key=topic-level:2 --partitions=%2$d"
                        .formatted(group, partitions));
        broker.json(
                "groups create %1$s %1$s/# --key=topic-level:2 --type=%2$s".formatted(group, type));
        publish(ALTERNATING);

        // The database refuses c-1, and takes it when it is redriven.
        publish(List.of("c-1", "c2"));
        drain(SIGNED);
        redrive();

        // No runner sees a41, which leaves a gap in the checkpoint.
        publish(List.of("a41"));
        RawClient worker = broker.worker(group);
        SampleJobs.reject(worker, "dead unreadable", "unreadable");
        await().untilAsserted(() -> assertThat(broker.deadLetters(group)).hasSize(1));
        worker.leave();

        // The database refuses d-1, which stays a dead letter.
        publish(List.of("a42", "d-1", "d2"));
        drain(SIGNED);

        publish(List.of("a43", "b41", "e1"));
    }

    private void assertEachJobIsAppliedOnce() throws IOException, SQLException {
        List<String> recorded = rows();
        assertThat(recorded)
                .as(group)
                .containsExactlyInAnyOrderElementsOf(
                        Commands.of(ALTERNATING, "a42", "c1", "c2", "d2"));

        broker.json("groups seek " + group + " earliest");
        drain(ABSOLUTE);
        assertThat(rowsAfter(recorded))
                .as("a replay of %s applies only the backlog", group)
                .containsExactlyInAnyOrder("a43", "b41", "e1");

        List<String> replayed = rows();
        redrive();
        assertThat(rowsAfter(replayed))
                .as("a redrive of %s applies the jobs that were left out", group)
                .containsExactlyInAnyOrder("a41", "d1");
        assertThat(broker.deadLetters(group)).isEmpty();
    }

    private void publish(List<String> jobs) throws IOException {
        RawClient publisher = broker.client("meter");
        jobs.forEach(job -> publisher.publish(group + "/" + job.charAt(0), job.substring(1), 1));
        publisher.leave();
    }

    private void redrive() throws IOException {
        broker.json("groups dead-letters " + group + " --redrive=all");
        drain(ABSOLUTE);
    }

    private void drain(String number) throws IOException {
        List<String> arguments =
                Commands.of(
                        "--group=" + group,
                        "--broker=127.0.0.1:" + broker.process().port("mqtt"),
                        "--until-empty",
                        "--database=" + url,
                        "--sql=INSERT INTO job (pool, key, n) VALUES ('%s', :key, %s)"
                                .formatted(group, number),
                        checkpoints == Checkpoints.NAMED
                                ? List.of("--checkpoint=second", "--table-prefix=app_")
                                : List.of());
        try (RunningWork work = new RunningWork(arguments)) {
            assertThat(work.exitStatus()).as(work::log).isZero();
        }
    }

    private List<String> rows() throws SQLException {
        return Fixtures.column(
                url, "SELECT key || n FROM job WHERE pool = '" + group + "' ORDER BY id");
    }

    private List<String> rowsAfter(List<String> earlier) throws SQLException {
        List<String> rows = rows();
        assertThat(rows).startsWith(earlier.toArray(String[]::new));
        return rows.subList(earlier.size(), rows.size());
    }

    private static String sqliteUrl(Path directory) {
        return "jdbc:sqlite:" + directory.resolve(SampleCheckpoints.SQLITE);
    }
}
