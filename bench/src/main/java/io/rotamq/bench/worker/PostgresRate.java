package io.rotamq.bench.worker;

import io.rotamq.worker.Worker;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.jdbc.JdbcStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Compares a worker with the same INSERTs over plain JDBC, on four connections each, in alternating
 * rounds. The argument is the URL of an empty database.
 */
public final class PostgresRate {
    private static final String INSERT = "INSERT INTO reading VALUES (?, ?, ?)";
    private static final int DEVICES = 200;
    private static final int THREADS = 4;
    private static final int WARM_UP_ROUNDS = 4;
    private static final int ROUNDS = 7;
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final List<Style> STYLES =
            List.of(
                    new Style("1 per commit", 1, false),
                    new Style("64 per commit", 64, false),
                    new Style("JDBC batch of 64", 64, true));

    private final List<Connection> connections = new ArrayList<>();
    private final AtomicLong written = new AtomicLong();

    private PostgresRate(String url) throws SQLException {
        for (int i = 0; i < THREADS; i++) {
            connections.add(DriverManager.getConnection(url));
        }
    }

    private record Style(String name, int perCommit, boolean jdbcBatch) {}

    private interface Workload {
        long runUntil(long deadlineNanos) throws Exception;
    }

    public static void main(String[] args) throws Exception {
        PostgresRate plain = new PostgresRate(args[0]);
        List<Worker> workers = new ArrayList<>();
        try (JdbcStore store = JdbcStore.open(args[0])) {
            store.execute(
                    "CREATE TABLE reading (device TEXT, sequence BIGINT, payload BYTEA, PRIMARY KEY"
                            + " (device, sequence))");
            Map<String, Workload> workloads = new LinkedHashMap<>();
            for (Style style : STYLES) {
                SyntheticSource source =
                        new SyntheticSource("gated" + workers.size() + "-", DEVICES);
                workers.add(
                        source.worker()
                                .commitThreads(THREADS)
                                .batchSize(style.perCommit)
                                .start(gate(store, style)));
                workloads.put(style.name + ", no gate", end -> plain.write(style, end));
                workloads.put(
                        style.name + ", worker",
                        end -> source.send(count -> System.nanoTime() - end < 0));
            }
            try {
                compare(workloads);
            } finally {
                workers.forEach(Worker::close);
            }
        }
    }

    private static Gate<?> gate(JdbcStore store, Style style) {
        return Gate.ordered(store, Bootstrap.startAt(0))
                .build((event, tx) -> {
                    Object[] row = {event.device(), event.sequence(), event.message().payload()};
                    if (style.jdbcBatch) {
                        tx.batch(INSERT, row);
                    } else {
                        tx.update(INSERT, row);
                    }
                });
    }

    private static void compare(Map<String, Workload> workloads) throws Exception {
        Map<String, List<Double>> rates = new LinkedHashMap<>();
        for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
            for (var workload : workloads.entrySet()) {
                long start = System.nanoTime();
                double rate =
                        workload.getValue().runUntil(start + ROUND_NANOS)
                                * 1e9
                                / (System.nanoTime() - start);
                if (round >= 0) {
                    rates.computeIfAbsent(workload.getKey(), name -> new ArrayList<>()).add(rate);
                }
            }
            System.out.print('.');
        }
        System.out.println();
        rates.values().forEach(Collections::sort);
        rates.forEach((name, all) ->
                System.out.printf(
                        "%-26s %,7.0f records/s (%,.0f to %,.0f)%n",
                        name, all.get(ROUNDS / 2), all.getFirst(), all.getLast()));
    }

    private long write(Style style, long deadline) throws Exception {
        List<Future<Long>> writers = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            connections.forEach(c -> writers.add(threads.submit(() -> write(c, style, deadline))));
        }
        long total = 0;
        for (Future<Long> writer : writers) {
            total += writer.get();
        }
        return total;
    }

    private long write(Connection connection, Style style, long deadline) throws SQLException {
        int perCommit = style.perCommit;
        connection.setAutoCommit(perCommit == 1);
        long count = 0;
        try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
            while (count % perCommit != 0 || System.nanoTime() - deadline < 0) {
                long n = written.getAndIncrement();
                insert.setString(1, "direct-" + n % DEVICES);
                insert.setLong(2, n / DEVICES);
                insert.setBytes(3, SyntheticSource.PAYLOAD);
                if (style.jdbcBatch) {
                    insert.addBatch();
                } else {
                    insert.executeUpdate();
                }
                if (++count % perCommit == 0 && perCommit > 1) {
                    insert.executeBatch();
                    connection.commit();
                }
            }
        }
        return count;
    }
}
