package io.rotamq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.jdbc.JdbcTransaction;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.Postgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Has the worker library on the class path write checkpoints, parked records, a stopped device and
 * a dead letter, as an SQLite file and as a dump of PostgreSQL.
 */
final class SampleCheckpoints {
    static final String SQLITE = "worker.db";
    static final String POSTGRES = "postgres.sql";

    private SampleCheckpoints() {}

    static List<String> write(Path directory) throws Exception {
        try (JdbcStore store = JdbcStore.open(directory.resolve(SQLITE))) {
            fill(store);
        }
        String url = Postgres.shared().newSchema();
        try (JdbcStore store = JdbcStore.open(url)) {
            fill(store);
        }
        Files.writeString(directory.resolve(POSTGRES), dump(url, directory));
        return List.of(SQLITE, POSTGRES);
    }

    static Event event(String device, long generation, long sequence) {
        return Event.of(device, generation, sequence, message(device + " " + sequence));
    }

    static Message message(String text) {
        return new Message("meters/ü", text.getBytes(UTF_8), List.of(Map.entry("k", "v")));
    }

    private static void fill(JdbcStore store) {
        Gate<JdbcTransaction> gate = Gate.ordered(store, Bootstrap.startAt(1)).build((_, _) -> {});
        List.of(1, 2, 3).forEach(sequence -> gate.offer(event("steady", 0, sequence)));
        gate.offer(event("steady", 1, 1));
        List.of(1, 3, 4).forEach(sequence -> gate.offer(event("gap", 0, sequence)));
        gate.quarantine(event("stopped", 0, 1), "the handler failed");
        gate.deadLetter(message("garbage"), "undecodable");
    }

    /** Loads the directory's dump into a new schema, and returns its URL. */
    static String loadDump(Path directory) throws Exception {
        String url = Postgres.shared().newSchema();
        Fixtures.execute(url, Files.readString(directory.resolve(POSTGRES)));
        return url;
    }

    /** Plain statements that load into the current schema. */
    static String dump(String url, Path directory) throws Exception {
        String[] parts = url.substring("jdbc:".length()).split("&currentSchema=", 2);
        return Programs.output(
                        directory,
                        "pg_dump",
                        "--no-owner",
                        "--column-inserts",
                        "--schema=" + parts[1],
                        parts[0])
                .lines()
                .filter(line -> !line.matches("|--.*|\\\\.*|SET .*|CREATE SCHEMA.*|.*set_config.*"))
                .map(line -> line.replace(parts[1] + ".", ""))
                .collect(joining("\n", "", "\n"));
    }
}
