package io.rotamq.bench.table.database;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The guide's table of readings, with the runner under {@code -Xmx128m}: its rate on a backlog, in
 * turn with plain JDBC batches of the same statement, and the delay of a row at ten a second.
 */
public final class DatabaseTable implements Table {
    private static final String INSERT =
            "INSERT INTO reading VALUES (:time::timestamptz, :key,"
                    + " (:payload::jsonb->>'kwh')::float8)";
    private static final int ROWS = 400_000;
    private static final int BACKLOG = 10_000_000;
    private static final int BATCH = 500;
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private record Turn(double runner, double jdbc) {}

    @Override
    public void measure(Harness harness) throws IOException, SQLException {
        harness.header(
                "Group", "Build", "Rows", "Runner, rows/s", "Plain JDBC, rows/s", "Ratio, %");
        try (PostgresServer server = new PostgresServer(harness);
                Connection database = DriverManager.getConnection(server.url())) {
            execute(database, "CREATE TABLE reading (time timestamptz, meter text, kwh float8)");
            for (String name : List.of("failover", "key_shared", "backlog", "delay")) {
                if (harness.wants(name)) {
                    measure(harness, name, server, database);
                }
            }
        }
    }

    private static void measure(
            Harness harness, String name, PostgresServer server, Connection database)
            throws IOException, SQLException {
        String type = name.equals("key_shared") ? name : "failover";
        List<Pool> pools = new ArrayList<>();
        try {
            for (Build build : harness.builds()) {
                pools.add(new Pool(harness, build, server, database, name, type));
            }
            switch (name) {
                case "backlog" ->
                        addRates(
                                harness,
                                pools,
                                "failover, one backlog",
                                harness.scaled(BACKLOG),
                                1);
                case "delay" -> addDelay(harness, pools.getFirst());
                default -> addRates(harness, pools, type, harness.scaled(ROWS), harness.runs());
            }
        } finally {
            for (Pool pool : pools) {
                pool.close();
            }
        }
    }

    private static void addRates(
            Harness harness, List<Pool> pools, String label, int rows, int runs)
            throws IOException, SQLException {
        for (Pool pool : pools) {
            pool.drain(harness.scaled(ROWS));
        }
        Connection database = pools.getFirst().database;
        insertPlainly(database, harness.scaled(ROWS));
        for (int run = 0; run < runs; run++) {
            double jdbc = insertPlainly(database, rows);
            for (Pool pool : pools) {
                pool.turns.add(new Turn(pool.drain(rows), jdbc));
                harness.progress(
                        "  " + label + ", " + pool.node.name() + ": " + pool.turns.getLast());
            }
        }
        for (Pool pool : pools) {
            harness.row(
                    label,
                    pool.node.name(),
                    rows,
                    Sample.median(pool.turns, Turn::runner),
                    Sample.median(pool.turns, Turn::jdbc),
                    Sample.median(pool.turns, turn -> 100 * turn.runner() / turn.jdbc()));
        }
    }

    private static void addDelay(Harness harness, Pool pool) throws IOException, SQLException {
        pool.drain(harness.scaled(ROWS));
        execute(pool.database, "TRUNCATE reading");
        double[] millis = new double[Math.max(20, harness.scaled(300))];
        for (int i = 0; i < millis.length; i++) {
            long start = System.nanoTime();
            pool.meters.publish(1);
            while (count(pool.database) <= i) {
                if (Wait.secondsSince(start) > Wait.LIMIT.toSeconds()) {
                    throw new IllegalStateException("a row has not arrived");
                }
                Wait.pause(Duration.ofMillis(1));
            }
            millis[i] = 1e3 * Wait.secondsSince(start);
            Wait.pause(INTERVAL.minusNanos(System.nanoTime() - start));
        }
        Arrays.sort(millis);
        harness.note(
                "At 10 messages a second, from the publish until the row is visible: median %.1f ms, p99 %.1f ms."
                        .formatted(millis[millis.length / 2], millis[millis.length * 99 / 100]));
    }

    /** Returns rows a second. */
    private static double insertPlainly(Connection database, int rows) throws SQLException {
        execute(database, "TRUNCATE reading; CHECKPOINT");
        long start = System.nanoTime();
        database.setAutoCommit(false);
        try (PreparedStatement insert =
                database.prepareStatement(INSERT.replaceAll("(?<!:):\\w+", "?"))) {
            for (int row = 1; row <= rows; row++) {
                insert.setString(1, Instant.now().toString());
                insert.setString(2, Meters.meter(row));
                insert.setString(3, Meters.reading(row));
                insert.addBatch();
                if (row % BATCH == 0 || row == rows) {
                    insert.executeBatch();
                    database.commit();
                }
            }
        }
        database.setAutoCommit(true);
        return rows / Wait.secondsSince(start);
    }

    private static void execute(Connection database, String sql) throws SQLException {
        try (Statement statement = database.createStatement()) {
            statement.execute(sql);
        }
    }

    private static long count(Connection database) throws SQLException {
        try (Statement statement = database.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM reading")) {
            row.next();
            return row.getLong(1);
        }
    }

    /** A pool as the guide creates it, with its broker and runner. */
    private static final class Pool implements AutoCloseable {
        final Connection database;
        final Meters meters;
        final Node node;
        final List<Turn> turns = new ArrayList<>();

        private final String path;
        private final String query;
        private final Child runner;

        Pool(
                Harness harness,
                Build build,
                PostgresServer server,
                Connection database,
                String name,
                String type)
                throws IOException {
            node = build.node();
            this.database = database;
            path = "/api/v1/streams/" + name + "/subscriptions/" + name;
            query = "?share=" + name;
            var launcher = build.launcher().withJavaOptions(List.of("-Xmx128m"));
            String create =
                    "groups create %1$s %1$s/# --key topic-level:2 --type %2$s --max-inflight 1000"
                            .formatted(name, type);
            harness.spawn(
                            name + "-create",
                            launcher.command(Commands.words(create), "--admin", node.admin()))
                    .awaitExit();
            runner =
                    harness.spawn(
                            name + "-runner",
                            launcher.command(
                                    "work",
                                    "--group",
                                    name,
                                    "--broker",
                                    node.address(),
                                    "--database",
                                    server.url(),
                                    "--sql",
                                    INSERT));
            runner.awaitOutput("working on");
            meters = new Meters(node.address(), name);
        }

        /** Builds a backlog, and returns the rows a second at which the runner empties it. */
        double drain(int rows) throws IOException, SQLException {
            node.text("POST", "/api/v1/group/pause" + query, "{}");
            meters.publish(rows);
            execute(database, "TRUNCATE reading; CHECKPOINT");
            long start = System.nanoTime();
            node.text("POST", "/api/v1/group/resume" + query, "{}");
            Wait.until(
                    "the backlog to drain",
                    Duration.ofHours(1),
                    Duration.ofMillis(50),
                    () ->
                            !runner.isAlive()
                                    || node.request("GET", path, null).required("lag").asLong()
                                            == 0);
            double rate = rows / Wait.secondsSince(start);
            if (count(database) != rows) {
                throw new IllegalStateException(
                        count(database) + " rows of " + rows + ":\n" + runner.output());
            }
            return rate;
        }

        @Override
        public void close() throws IOException {
            meters.close();
            runner.kill();
            node.wipe();
        }
    }
}
