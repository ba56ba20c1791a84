package io.rotamq.workers.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.runner.gate.GateCommand;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.GapProcedure;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.jdbc.JdbcOptions;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.testkit.Postgres;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import tools.jackson.databind.json.JsonMapper;

class GateCommandIT {
    @TempDir Path directory;

    private final List<String> applied = new ArrayList<>();
    private String database;

    /** The exit status, then standard output and standard error. */
    private String run(String command) {
        StringWriter text = new StringWriter();
        List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
        arguments.addAll(List.of("--database", database));
        int status =
                new CommandLine(new GateCommand())
                        .setOut(new PrintWriter(text, true))
                        .setErr(new PrintWriter(text, true))
                        .execute(arguments.toArray(String[]::new));
        return status + " " + text;
    }

    /** Stops A at a gap in two generations, and B for want of a bootstrap. C runs. */
    private Gate<?> stopDevices(JdbcStore store) {
        var first =
                Map.of(
                        new DeviceKey("A", 0),
                        1L,
                        new DeviceKey("A", 1),
                        1L,
                        new DeviceKey("C", 0),
                        1L);
        var gate =
                Gate.ordered(store, Bootstrap.snapshot(first))
                        .onGap(Duration.ZERO, GapProcedure.stop())
                        .build((event, tx) -> applied.add(event.id()));
        List.of(
                        Event.of("A", 3, ""),
                        Event.of("A", 1, 2, Event.of("A", 0, "").message()),
                        Event.of("B", 7, ""),
                        Event.of("B", 8, ""),
                        Event.of("C", 1, ""))
                .forEach(gate::offer);
        gate.sweep();
        return gate;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listsStoppedDevicesAndResumesThemForTheWorkers(boolean postgres) throws Exception {
        Path file = directory.resolve("my pool?.db");
        database = postgres ? Postgres.shared().newSchema() : file.toString();
        try (JdbcStore store = postgres ? JdbcStore.open(database) : JdbcStore.open(file)) {
            assertThat(Cli.output("gate", "list", "--database", database))
                    .contains("No device is stopped.");
            Gate<?> gate = stopDevices(store);

            assertThat(run("list"))
                    .containsIgnoringWhitespaces(
                            "0 DEVICE GENERATION NEXT PARKED REASON A 0 1 1 records 1 to 2 are"
                                    + " missing",
                            "B 0 unknown 2 the bootstrap");
            assertThat(
                            JsonMapper.shared()
                                    .readTree(run("list --json").substring(2))
                                    .at("/items/2/next")
                                    .isNull())
                    .isTrue();
            assertThat(run("list --limit 2")).contains("raise --limit");
            assertThat(run("resume a")).startsWith("2 rotamq: the store has no device 'a'");
            assertThat(store.checkpoints("a")).isEmpty();
            assertThat(run("resume C --next 9")).startsWith("2 ").contains("not stopped");
            assertThat(run("resume A")).startsWith("2 ").contains("--generation: [0, 1]");
            assertThat(run("resume B")).startsWith("2 ").contains("--next");
            assertThat(run("resume A --generation 0 --next 0"))
                    .startsWith("2 ")
                    .contains("would repeat effects");

            assertThat(run("resume A --generation 0"))
                    .startsWith("0 Resumed A/0 at record 1.")
                    .contains("--next 3 gives them up");
            assertThat(run("resume A --generation 0 --next 3"))
                    .isEqualToIgnoringNewLines("0 Resumed A/0 at record 3.");
            assertThat(run("resume B --next 8")).contains("parked records given up: 1");
            gate.sweep();
            assertThat(applied).containsExactlyInAnyOrder("C/0/1", "A/0/3", "B/0/8");
            assertThat(store.stopped(9)).hasSize(1);
        }
    }

    @Test
    void takesTheUrlOfPsqlAndATablePrefix() throws Exception {
        int port = Postgres.shared().port;
        try (JdbcStore store =
                JdbcStore.open(
                        Postgres.url(port), JdbcOptions.DEFAULT.withTablePrefix("billing_"))) {
            stopDevices(store);
        }
        database = "postgres://test:a+b&c@127.0.0.1:" + port + "/postgres";
        assertThat(run("list --table-prefix billing_")).startsWith("0 DEVICE");
        assertThat(run("list --table-prefix biling_"))
                .startsWith("2 ")
                .contains("no table biling_checkpoint");
    }

    @Test
    void aWrongDatabaseIsNamedWithoutItsPasswordAndNotCreated() throws Exception {
        database = directory.resolve("missing.db").toString();
        assertThat(run("list")).startsWith("2 rotamq: no such file");
        database = "jdbc:sqlite:" + database;
        assertThat(run("list")).startsWith("1 ").contains("unable to open");
        assertThat(directory).isEmptyDirectory();
        database =
                Files.writeString(directory.resolve("notes"), "not a database, but long enough")
                        .toString();
        assertThat(run("list")).startsWith("1 ").contains("not a database");
        database = Postgres.url(FreePort.take()) + "&password=secret";
        assertThat(run("list")).startsWith("1 ").contains("refused").doesNotContain("secret");
        database = "mysql://app:secret@127.0.0.1/db";
        assertThat(run("list"))
                .startsWith("2 ")
                .contains("jdbc:postgresql:")
                .doesNotContain("secret");
    }
}
