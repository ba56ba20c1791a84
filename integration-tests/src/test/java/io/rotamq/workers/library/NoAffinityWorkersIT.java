package io.rotamq.workers.library;

import static io.rotamq.worker.testkit.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.worker.Worker;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.GapProcedure;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.GateBuilder;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.jdbc.JdbcTransaction;
import io.rotamq.worker.testkit.Adapter;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.workers.trial.TrialBrokers;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three workers of the library that share only a database, in a group whose keys pass from one to
 * another. {@code LibraryKillTrialIT} kills such workers.
 */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class NoAffinityWorkersIT {
    private static final List<String> DEVICES = List.of("A", "B", "C", "D");

    @TempDir private static Path data;
    @AutoClose private static TrialBrokers brokers;

    private final boolean postgres;
    private final String stream = Fresh.topic();
    private final List<Worker> workers = new ArrayList<>();
    private final List<JdbcStore> stores = new ArrayList<>();
    private Path file;
    private String url;

    NoAffinityWorkersIT(boolean postgres) {
        this.postgres = postgres;
    }

    @BeforeAll
    static void start() {
        brokers = TrialBrokers.standalone(data);
    }

    @BeforeEach
    void createTheTable(@TempDir Path directory) throws Exception {
        file = directory.resolve("gate.db");
        url = postgres ? Postgres.shared().newSchema() : "jdbc:sqlite:" + file;
        Fixtures.execute(
                url,
                "CREATE TABLE effect (serial %s, device text, n text, worker text)"
                        .formatted(postgres ? "serial" : "INTEGER PRIMARY KEY"));
    }

    @AfterEach
    void stop() {
        workers.forEach(Worker::close);
        stores.forEach(JdbcStore::close);
    }

    private void startWorkers(Function<JdbcStore, GateBuilder<JdbcTransaction>> gates) {
        String filter = brokers.declare(stream, "--affinity", "none");
        for (int i = 0; i < 3; i++) {
            String name = stream + "-" + i;
            Adapter adapter = i == 0 ? Adapter.PAHO : Adapter.HIVEMQ;
            stores.add(JdbcStore.open(url));
            Gate<JdbcTransaction> gate =
                    gates.apply(stores.getLast())
                            .build((event, tx) ->
                                    tx.update(
                                            "INSERT INTO effect (device, n, worker) VALUES"
                                                    + " (?, ?, ?)",
                                            event.device().replace(stream + "/", ""),
                                            event.text(),
                                            name));
            workers.add(
                    Worker.builder(adapter.to(brokers.broker().port()), name)
                            .subscribe(filter)
                            .start(gate));
        }
    }

    private static List<String> numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(String::valueOf).toList();
    }

    /** Each device sends the records with these numbers. */
    private void publish(List<String> numbers) {
        try (RawClient publisher = brokers.broker().v5()) {
            for (String number : numbers) {
                for (String device : DEVICES) {
                    publisher.publish(
                            PublishPacket.of(stream + "/" + device, number)
                                    .qos(1, 1)
                                    .user("device", device)
                                    .user("sequence", number));
                }
            }
        }
    }

    private void awaitEffects(List<String> expected) {
        eventually(() -> {
            assertThat(brokers.lag(stream)).isZero();
            for (String device : DEVICES) {
                assertThat(effects(device)).as(device).isEqualTo(expected);
            }
        });
    }

    private List<String> effects(String device) throws SQLException {
        return Fixtures.column(
                url, "SELECT n FROM effect WHERE device = '" + device + "' ORDER BY serial");
    }

    private void assertDevicesHaveChangedTheirWorker() throws SQLException {
        assertThat(Fixtures.column(url, "SELECT DISTINCT device || worker FROM effect"))
                .hasSizeGreaterThan(DEVICES.size());
    }

    @Test
    void shuffledAndRepeatedRecordsAreAppliedOnceAndInOrder() throws SQLException {
        startWorkers(store -> Gate.ordered(store, Bootstrap.startAt(1)));
        List<String> sent = new ArrayList<>(numbers(1, 25));
        sent.addAll(numbers(10, 20));
        Collections.shuffle(sent, new Random(99));
        int split = sent.indexOf("1") + 1;

        publish(sent.subList(0, split));
        awaitEffects(numbers(1, 4));
        // Only three records close a gap, and a device could get one worker for all by chance.
        String first =
                Fixtures.column(url, "SELECT worker FROM effect WHERE device = 'A'").getFirst();
        workers.remove(Integer.parseInt(first.replace(stream + "-", ""))).close();
        publish(sent.subList(split, sent.size()));

        awaitEffects(numbers(1, 25));
        assertDevicesHaveChangedTheirWorker();
    }

    @Test
    void aReplayOfStreamPositionsAppliesNothingAgain() throws SQLException {
        startWorkers(Gate::streamPosition);
        publish(numbers(1, 25));
        awaitEffects(numbers(1, 25));
        assertDevicesHaveChangedTheirWorker();

        brokers.groups("seek", stream, "earliest");
        publish(numbers(26, 30));

        awaitEffects(numbers(1, 30));
    }

    @Test
    void anOlderStateIsDroppedWhicheverWorkerGetsIt() {
        startWorkers(Gate::latestState);

        publish(List.of("1", "5", "2", "3", "4", "7", "6", "5"));

        awaitEffects(List.of("1", "5", "7"));
    }

    @Test
    void aStoppedDeviceGoesOnAtEveryWorkerOnceTheCommandHasResumedIt() {
        startWorkers(store ->
                Gate.ordered(store, Bootstrap.startAt(1))
                        .onGap(Duration.ZERO, GapProcedure.stop()));
        publish(numbers(2, 6));
        eventually(() -> assertThat(stores.getFirst().stopped(10)).hasSameSizeAs(DEVICES));
        awaitEffects(List.of());

        for (String device : DEVICES) {
            String database = postgres ? url : file.toString();
            Cli.output("gate", "resume", device, "--next=2", "--database", database);
        }
        awaitEffects(numbers(2, 6));
        publish(numbers(7, 12));

        awaitEffects(numbers(2, 12));
    }
}
