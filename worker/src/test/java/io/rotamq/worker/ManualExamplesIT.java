package io.rotamq.worker;

import static io.rotamq.worker.testkit.Fixtures.column;
import static io.rotamq.worker.testkit.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.worker.event.Decoder;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.HandlerException;
import io.rotamq.worker.jdbc.JdbcOptions;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.testkit.FakeConnection;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.Postgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Runs the examples of the manual, which must be the code between the markers here. */
class ManualExamplesIT {
    @Test
    void theManualShowsTheCodeThatRunsHere() throws Exception {
        String manual = Files.readString(Path.of("../docs/reference/worker-library.md"));
        String source =
                Files.readString(Path.of("src/test/java/io/rotamq/worker/ManualExamplesIT.java"));
        List<String> examples =
                Pattern.compile("(?ms)^ +// example$(.*?)// end of example")
                        .matcher(source)
                        .results()
                        .map(match -> match.group(1))
                        .toList();
        assertThat(examples)
                .hasSize(2)
                .allSatisfy(example -> assertThat(manual).containsIgnoringWhitespaces(example));
    }

    @Test
    void readsIdentityAndValueFromAJsonPayload(@TempDir Path directory) throws Exception {
        String url = "jdbc:sqlite:" + directory.resolve("json.db");
        FakeConnection broker = new FakeConnection();
        try (JdbcStore store = JdbcStore.open(url)) {
            store.execute("CREATE TABLE reading (meter TEXT, kwh REAL)");
            WorkerBuilder builder = broker.worker("plain");
            // example
            record Reading(String meter, long seq, double kwh) {}
            var json =
                    JsonMapper.builder()
                            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                            .build();
            Decoder decoder =
                    message -> {
                        Reading reading = json.readValue(message.payload(), Reading.class);
                        return Event.of(reading.meter(), 0, reading.seq(), message);
                    };
            var gate =
                    Gate.ordered(store, Bootstrap.startAt(1))
                            .build(
                                    event ->
                                            json.readValue(
                                                    event.message().payload(), Reading.class),
                                    (reading, tx) ->
                                            tx.update(
                                                    "INSERT INTO reading VALUES (?, ?)",
                                                    reading.meter(),
                                                    reading.kwh()));
            var worker =
                    builder.decoder(decoder).onUndecodable(FailurePolicy.QUARANTINE).start(gate);
            // end of example
            try (worker) {
                String second = "{\"meter\": \"m\", \"seq\": 2, \"kwh\": 2.5, \"unit\": \"kWh\"}";
                String first = "{\"meter\": \"m\", \"seq\": 1, \"kwh\": 1.5}";
                List.of(second, "{\"meter\": \"m\"}", "junk", first, second)
                        .forEach(payload -> broker.deliver("X0", payload));
                eventually(() -> assertThat(worker.unacknowledged()).isZero());
                eventually(() ->
                        assertThat(column(url, "SELECT kwh FROM reading ORDER BY rowid"))
                                .containsExactly("1.5", "2.5"));
            }
            assertThat(store.deadLetters(9)).hasSize(2);
        }
    }

    @Test
    void jdbcTemplateWritesInTheGatesTransaction() throws Exception {
        String url = Postgres.shared().newSchema();
        Fixtures.execute(url, "CREATE TABLE reading (meter TEXT, value TEXT)");
        Fixtures.execute(url, "CREATE TABLE meter AS SELECT 'm' AS id, 0 AS readings");
        Fixtures.execute(url, "ALTER TABLE meter ADD CHECK (readings < 3)");
        DataSource dataSource = new DriverManagerDataSource(url);
        // example
        var store = JdbcStore.open(dataSource, JdbcOptions.DEFAULT);
        var gate =
                Gate.ordered(store, Bootstrap.startAt(1))
                        .build((event, tx) -> {
                            var jdbc =
                                    new JdbcTemplate(
                                            new SingleConnectionDataSource(tx.connection(), true));
                            jdbc.update(
                                    "INSERT INTO reading VALUES (?, ?)",
                                    event.device(),
                                    event.text());
                            jdbc.update(
                                    "UPDATE meter SET readings = readings + 1 WHERE id = ?",
                                    event.device());
                        });
        // end of example
        try (store) {
            List.of(2, 1, 2)
                    .forEach(sequence -> gate.offer(Event.of("m", sequence, "v" + sequence)));
            assertThatThrownBy(() -> gate.offer(Event.of("m", 3, "v3")))
                    .isInstanceOf(HandlerException.class);
        }
        assertThat(column(url, "SELECT value FROM reading")).containsExactly("v1", "v2");
        assertThat(column(url, "SELECT readings FROM meter")).containsExactly("2");
    }
}
