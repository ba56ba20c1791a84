package io.rotamq.worker.testkit;

import static io.rotamq.worker.testkit.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import io.rotamq.worker.Worker;
import io.rotamq.worker.WorkerBuilder;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.Outcome;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.ledger.Explanation;
import io.rotamq.worker.ledger.LedgerEntry;
import io.rotamq.worker.ledger.Subscription;
import io.rotamq.worker.store.MemoryStore;
import io.rotamq.worker.store.Transaction;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What workers must achieve with any real broker. */
public abstract class BrokerContract {
    private static final AtomicInteger TOPICS = new AtomicInteger();

    private final String topic = "workers" + TOPICS.incrementAndGet() + "x";
    private final String shared = "$share/pool/" + topic + "/+";
    private final List<Event> applied = Collections.synchronizedList(new ArrayList<>());
    private final Gate<Transaction> gate =
            Gate.ordered(new MemoryStore(), Bootstrap.startAt(1))
                    .build((event, tx) -> applied.add(event));
    private Mqtt5AsyncClient publisher;

    /** The port of a broker that shares by round robin. */
    protected abstract int port();

    @BeforeEach
    protected void connectPublisher() {
        publisher = Mqtt5Client.builder().serverHost(Fixtures.HOST).serverPort(port()).buildAsync();
        publisher.connect().join();
    }

    @AfterEach
    protected void disconnectPublisher() {
        publisher.disconnect().join();
    }

    private CompletableFuture<?> publish(String device, long sequence, MqttQos qos) {
        return publisher
                .publishWith()
                .topic(topic + "/" + device)
                .qos(qos)
                .userProperties()
                .add("device", device)
                .add("sequence", "" + sequence)
                .applyUserProperties()
                .send();
    }

    private void publish(String device, long sequence) {
        publish(device, sequence, MqttQos.AT_LEAST_ONCE).join();
    }

    private WorkerBuilder worker(Adapter adapter, int index) {
        return Worker.builder(adapter.to(port()), topic + index);
    }

    /** Slow, so each subclass decides in which check it runs. */
    protected void assertEffectsOnceAndInOrderThroughKills() throws Exception {
        String url = Postgres.shared().newSchema();
        List<Process> workers = new ArrayList<>();
        try (Connection database = DriverManager.getConnection(url);
                Statement statement = database.createStatement()) {
            statement.execute(WorkerProcess.TABLE);
            for (int i = 0; i < 4; i++) {
                workers.add(WorkerProcess.start(i, port(), url, topic));
            }
            for (Process worker : workers) {
                WorkerProcess.awaitReady(worker);
            }
            Random random = new Random(1);
            int rounds = Fixtures.FULL ? 24 : 4;
            for (int round = 0; round < rounds; round++) {
                Process victim = workers.get(round % 4);
                long before = count(database, "effect");
                long killAt = before + 1 + random.nextInt(200);
                CompletableFuture<?> published = publishShuffled(round * 4 + 1, random);
                eventually(
                        () -> assertThat(count(database, "effect")).isGreaterThanOrEqualTo(killAt));
                assertThat(victim.toHandle().destroyForcibly()).isTrue();
                assertThat(victim.waitFor()).as("killed by SIGKILL").isEqualTo(137);
                System.out.println(
                        "Killed at effect "
                                + count(database, "effect")
                                + " of "
                                + (round + 1) * 800);
                workers.set(round % 4, WorkerProcess.start(round % 4, port(), url, topic));
                WorkerProcess.awaitReady(workers.get(round % 4));
                published.join();
            }
            eventually(() ->
                    assertThat(count(database, "effect")).isGreaterThanOrEqualTo(rounds * 800L));
            for (Process worker : workers) {
                worker.getOutputStream().close();
            }
            for (Process worker : workers) {
                assertThat(worker.waitFor(1, TimeUnit.MINUTES))
                        .as("no thread outlives close")
                        .isTrue();
            }
            assertEffects(database, 200, rounds * 4);
            assertThat(Fixtures.column(database, "SELECT DISTINCT worker FROM effect"))
                    .hasSizeGreaterThan(4);
        } finally {
            workers.forEach(Process::destroyForcibly);
        }
    }

    /** Publishes four records of each of 200 devices in random order, a tenth of them twice. */
    private CompletableFuture<?> publishShuffled(int firstSequence, Random random) {
        List<Integer> records =
                new ArrayList<>(
                        IntStream.concat(IntStream.range(0, 800), random.ints(80, 0, 800))
                                .boxed()
                                .toList());
        Collections.shuffle(records, random);
        return CompletableFuture.runAsync(
                () -> records.forEach(i -> publish("d" + i % 200, firstSequence + (long) i / 200)));
    }

    private static long count(Connection database, String table) throws SQLException {
        return Long.parseLong(Fixtures.column(database, "SELECT count(*) FROM " + table).get(0));
    }

    private static void assertEffects(Connection database, int devices, int records)
            throws SQLException {
        String expected =
                IntStream.rangeClosed(1, records)
                        .mapToObj(String::valueOf)
                        .collect(Collectors.joining(","));
        for (String order : List.of("n", "token, n")) {
            assertThat(
                            Fixtures.column(
                                    database,
                                    "SELECT string_agg(sequence::text, ',' ORDER BY "
                                            + order
                                            + ") FROM effect GROUP BY device"))
                    .hasSize(devices)
                    .containsOnly(expected);
        }
        assertThat(count(database, "rotamq_parked")).isZero();
        assertThat(count(database, "rotamq_dead_letter")).isZero();
    }

    @Test
    protected void earlyRecordsDoNotDeadlockAPoolWithReceiveMaximumOne() throws Exception {
        String url = Postgres.shared().newSchema();
        try (JdbcStore one = JdbcStore.open(url);
                JdbcStore two = JdbcStore.open(url);
                Connection database = DriverManager.getConnection(url)) {
            one.execute(WorkerProcess.TABLE);
            var gates = List.of(WorkerProcess.gate(one, "one"), WorkerProcess.gate(two, "two"));
            try (Worker first =
                            worker(Adapter.HIVEMQ, 1)
                                    .subscribe(shared)
                                    .receiveMaximum(1)
                                    .start(gates.get(0));
                    Worker second =
                            worker(Adapter.PAHO, 2)
                                    .subscribe(shared)
                                    .receiveMaximum(1)
                                    .start(gates.get(1))) {
                LongStream.rangeClosed(2, 20).forEach(sequence -> publish("A", sequence));
                eventually(() -> assertThat(count(database, "rotamq_parked")).isEqualTo(19));
                publish("A", 1);
                eventually(() -> assertEffects(database, 1, 20));
            }
            assertThat(gates).allMatch(each -> each.count(Outcome.PARKED) > 0);
        }
    }

    @ParameterizedTest
    @EnumSource
    protected void keepsTheOrderOfSixteenDevicesOnOneAsynchronousPublisher(Adapter adapter) {
        long records = Fixtures.FULL ? 5000 : 50;
        // A plain subscription: a share group may drop QoS 0 while its members are busy.
        try (Worker worker = worker(adapter, 1).subscribe(topic + "/+").start(gate)) {
            for (int sequence = 1; sequence <= records; sequence++) {
                for (int device = 0; device < 16; device++) {
                    publish("d" + device, sequence, MqttQos.fromCode(device % 3));
                }
                // QoS 0 has no flow control, so the publisher stays within the worker's window.
                if (sequence % 25 == 0) {
                    int expected = sequence * 16;
                    eventually(() -> assertThat(applied.size()).isEqualTo(expected));
                }
            }
        }
        assertThat(
                        applied.stream()
                                .collect(
                                        Collectors.groupingBy(
                                                Event::device,
                                                Collectors.mapping(
                                                        Event::sequence, Collectors.toList())))
                                .values())
                .hasSize(16)
                .allMatch(LongStream.rangeClosed(1, records).boxed().toList()::equals);
        assertThat(gate.count(Outcome.PARKED))
                .as("records that the broker or the dispatcher reordered")
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({"HIVEMQ,0", "PAHO,0", "PAHO,7"})
    protected void sharedAndPlainFiltersEachExplainOneCopyAndTheEffectRunsOnce(
            Adapter adapter, int identifier) {
        List<Explanation> copies = new CopyOnWriteArrayList<>();
        WorkerBuilder builder =
                worker(adapter, 1).onDelivery((event, explanation) -> copies.add(explanation));
        List<String> filters = List.of(shared, "$share/other/" + topic + "/+", topic + "/+");
        for (int i = 0; i < 3; i++) {
            builder.subscribe(Subscription.of(filters.get(i)).withIdentifier(identifier * (i + 1)));
        }
        try (Worker worker = builder.start(gate)) {
            assertThat(worker.subscriptions())
                    .extracting(LedgerEntry::grantedQos)
                    .containsExactly(1, 1, 1);
            publish("A", 1);
            eventually(() -> assertThat(gate.count(Outcome.DUPLICATE)).isEqualTo(2));
        }
        assertThat(applied).hasSize(1);
        assertThat(copies)
                .allMatch(copy -> copy.anomalies().isEmpty())
                .extracting(Explanation::copy)
                .containsExactly(
                        Explanation.Copy.FIRST, Explanation.Copy.OVERLAP, Explanation.Copy.OVERLAP);
        if (identifier != 0) {
            assertThat(copies)
                    .flatExtracting(Explanation::subscriptions)
                    .extracting(entry -> entry.subscription().filter())
                    .containsExactlyInAnyOrderElementsOf(filters);
        }
    }

    @ParameterizedTest
    @EnumSource
    protected void aWorkerThatLeavesHandsItsDevicesToTheOthers(Adapter adapter) throws Exception {
        try (Worker leaving = worker(adapter, 1).subscribe(shared).start(gate);
                Worker staying = worker(adapter, 2).subscribe(shared).start(gate)) {
            LongStream.rangeClosed(2, 10).forEach(sequence -> publish("A", sequence));
            eventually(() -> assertThat(gate.count(Outcome.PARKED)).isEqualTo(9));
            leaving.leave(Duration.ofMinutes(1));
            LongStream.of(11, 12, 1, 13).forEach(sequence -> publish("A", sequence));
            eventually(() -> assertThat(applied.size()).isEqualTo(13));
        }
        assertThat(applied).extracting(Event::sequence).isSorted().doesNotHaveDuplicates();
    }
}
