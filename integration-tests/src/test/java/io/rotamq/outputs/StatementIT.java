package io.rotamq.outputs;

import static io.rotamq.outputs.DatabasePool.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.Commands;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.workers.runner.RunningWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a statement can say, and the recipes as the guide has them. */
class StatementIT {
    private static final Path GUIDE = Path.of("../docs/guides/outputs.md");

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
    void connect() throws Exception {
        pool = new DatabasePool(broker, Postgres.shared().newSchema());
    }

    /** The first text in the guide that begins so, up to the end of its block. */
    private static String fromGuide(String start) throws IOException {
        return Pattern.compile("(?s)" + Pattern.quote(start) + ".*?(?=\n```)")
                .matcher(Files.readString(GUIDE))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }

    private void runRecipe(String table, String statement, String... more) throws Exception {
        List<String> create =
                Commands.words(
                        fromGuide("groups create db")
                                .lines()
                                .findFirst()
                                .orElseThrow()
                                .replace("'", ""));
        pool.rotamq(
                create.stream()
                        .map(word ->
                                word.replace("meters", pool.name).replaceAll("^db$", pool.name))
                        .toList());
        pool.execute(fromGuide("CREATE TABLE " + table));
        pool.publish("a{\"kwh\": 1.5}", "b{\"kwh\": 7}", "a{\"kwh\": 2}");
        pool.publish(more);
        Path file = Files.writeString(directory.resolve("recipe.sql"), fromGuide(statement));
        try (RunningWork work =
                new RunningWork(pool.arguments(pool.url, "--sql-file", file, "--until-empty"))) {
            DatabasePool.assertExits(work, 0);
            assertThat(work.log()).doesNotContain("max-inflight");
        }
    }

    @Test
    void aTableOfReadings() throws Exception {
        runRecipe("reading", "INSERT INTO reading", "a{\"kwh\": 1, \"name\": \"x\\u0000\"}");
        assertThat(
                        pool.column(
                                "SELECT meter || kwh FROM reading WHERE time > now() - interval"
                                        + " '1h'"))
                .containsExactlyInAnyOrder("a1.5", "b7", "a2");
        assertThat(pool.deadLetters()).singleElement().asString().contains("unsupported Unicode");
    }

    @Test
    void theLatestValueOfEachDevice() throws Exception {
        runRecipe("latest", "INSERT INTO latest");
        assertThat(pool.column("SELECT meter || (reading->>'kwh') FROM latest"))
                .containsExactlyInAnyOrder("a2", "b7");
    }

    @Test
    void aRunningTotal() throws Exception {
        runRecipe("total", "INSERT INTO total");
        assertThat(pool.column("SELECT concat_ws(' ', meter, kwh, readings) FROM total"))
                .containsExactlyInAnyOrder("a 3.5 2", "b 7 1");
    }

    @Test
    void paddingCanBeRemoved() throws Exception {
        runRecipe(
                "latest",
                "INSERT INTO latest VALUES (:key, :time, replace",
                "c{\"name\": \"x\\u0000\"}");
        assertThat(pool.column("SELECT reading->>'name' FROM latest WHERE meter = 'c'"))
                .containsExactly("x");
    }

    @Test
    void aJobsValuesAreOnlyEverBound() throws Exception {
        pool.create("failover").execute("CREATE TABLE seen (v text[])");
        String text = "'); DROP TABLE seen; -- :key ? $1 \\ é";
        pool.publish(
                List.of(
                        pool.packet("it's", text).user("unit", "k\"Wh").user("time", "mine"),
                        pool.packet("a", "").payload(new byte[] {(byte) 0xff}),
                        pool.packet("a", "nul \0")));
        pool.drain(
                """
                /* :none /* ' */ */ INSERT INTO seen VALUES (ARRAY[ -- it's ?
                  :payload, convert_from(:bytes, 'UTF8'), :topic, :key, :publisher,
                  :properties->>'unit', (:properties?'time')::text, (:properties ?| '{a}')::text,
                  (:id ~ '^[0-9]+-0-0$')::text, (:time <= now())::text, $x$ :key ?' $x$, E'\\':id']);
                """);
        assertThat(pool.column("SELECT unnest(v) FROM seen"))
                .containsExactly(
                        text,
                        text,
                        pool.name + "/it's",
                        "it's",
                        "meter",
                        "k\"Wh",
                        "true",
                        "false",
                        "true",
                        "true",
                        " :key ?' ",
                        "':id");
        assertThat(pool.deadLetters()).hasSize(2).anyMatch(letter -> letter.contains("not UTF-8"));
    }

    @ParameterizedTest
    @CsvSource({"SELECT add(:payload)", "CALL put(:payload)"})
    void callsFunctionsAndProcedures(String sql) throws Exception {
        pool.create("failover").execute(TABLE);
        String body = " LANGUAGE sql AS 'INSERT INTO job (key, n) VALUES (''a'', $1)'";
        pool.execute("CREATE FUNCTION add(int) RETURNS void" + body);
        pool.execute("CREATE PROCEDURE put(int)" + body);
        pool.publish("a1", "a2");
        pool.drain(sql);
        assertThat(pool.jobs()).containsExactly("a1", "a2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "INSERT INTO job VALUE (1) | syntax error at or near \"VALUE\" (SQLSTATE 42601)",
                "INSERT INTO job (n) VALUES ('one') | invalid input syntax",
                "INSERT INTO job (key) VALUES (:payload->>'a') | as in :payload::jsonb",
            })
    void aWrongStatementEndsTheRunnerAtItsStart(String sql, String message) throws Exception {
        assertThat(pool.execute(TABLE).refusal(sql)).contains(message);
    }
}
