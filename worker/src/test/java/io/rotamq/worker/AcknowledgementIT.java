package io.rotamq.worker;

import static io.rotamq.worker.testkit.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.worker.client.Connector;
import io.rotamq.worker.client.HiveMqConnector;
import io.rotamq.worker.client.PahoConnector;
import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.GapProcedure;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.GateBuilder;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.ledger.Explanation;
import io.rotamq.worker.ledger.Subscription;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.MemoryStore;
import io.rotamq.worker.store.Transaction;
import io.rotamq.worker.testkit.Adapter;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.worker.testkit.ScriptedBroker;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What each client adapter puts on the wire. A payload such as A2 is record 2 of device A. */
@ParameterizedClass
@EnumSource(Adapter.class)
class AcknowledgementIT {
    @Parameter Adapter adapter;

    private final List<String> applied = new CopyOnWriteArrayList<>();
    private final MemoryStore store = new MemoryStore();
    private final GateBuilder<Transaction> gates = Gate.ordered(store, Bootstrap.startAt(1));
    private final CountDownLatch unblock = new CountDownLatch(1);
    private final AtomicInteger failures = new AtomicInteger();
    private volatile boolean broken = true;
    private ScriptedBroker broker;
    private WorkerBuilder builder;
    private Worker worker;

    @BeforeEach
    void listen() throws IOException {
        broker = new ScriptedBroker();
        builder =
                Worker.builder(adapter.to(broker.port()), "w")
                        .subscribe("$share/g/t")
                        .decoder(m ->
                                Event.of(
                                        m.text().substring(0, 1),
                                        0,
                                        Long.parseLong(m.text().substring(1)),
                                        m));
    }

    @AfterEach
    void stop() throws IOException {
        unblock.countDown();
        broker.close();
        if (worker != null) {
            worker.close();
        }
    }

    /** Device S is slow and device F fails. */
    private Gate<Transaction> gate() {
        return gates.build((event, tx) -> {
            if (event.device().equals("S")) {
                unblock.await();
            }
            if (event.device().equals("F") && broken) {
                throw new IOException("failure " + failures.incrementAndGet());
            }
            applied.add(event.text());
        });
    }

    private CompletableFuture<Worker> starting(Gate<?> gate) {
        return CompletableFuture.supplyAsync(
                () -> builder.start(gate), task -> new Thread(task).start());
    }

    private void start(Gate<?> gate, String... payloads) throws IOException {
        var starting = starting(gate);
        broker.accept(false, 0, true);
        broker.subAck(1);
        worker = starting.join();
        for (int i = 0; i < payloads.length; i++) {
            broker.publish(i + 1, false, payloads[i]);
        }
    }

    @Test
    void acknowledgesAfterTheCommitAndInOrderOfArrival() throws Exception {
        start(gate(), "S1", "S2", "B1");
        eventually(() -> assertThat(applied).containsExactly("B1"));
        broker.assertSilent();
        unblock.countDown();
        assertThat(broker.acks(3)).containsExactly(1, 2, 3);
        assertThat(applied).containsExactly("B1", "S1", "S2");
    }

    @Test
    void preparesInParallelAndCommitsInOrder() throws Exception {
        CyclicBarrier together = new CyclicBarrier(3);
        builder.prepareThreads(3);
        start(
                gates.build(
                        event -> {
                            together.await();
                            return event.text();
                        },
                        (text, tx) -> applied.add(text)),
                "A3",
                "A1",
                "A2");
        assertThat(broker.acks(3)).containsExactly(1, 2, 3);
        assertThat(applied).containsExactly("A1", "A2", "A3");
    }

    @Test
    void acknowledgesRedeliveriesOnceAndBeforeNewMessages() throws Exception {
        List<Explanation.Copy> copies = new CopyOnWriteArrayList<>();
        builder.onDelivery((event, explanation) -> copies.add(explanation.copy()));
        start(gate(), "A1", "A2", "S1", "A3");
        assertThat(broker.acks(2)).containsExactly(1, 2);
        eventually(() -> assertThat(applied).hasSize(3));
        broker.drop();
        broker.accept(true, 0, true);
        broker.publish(3, true, "S1");
        broker.publish(4, true, "A3");
        broker.publish(5, false, "S2");
        assertThat(broker.subAck(1)).isEmpty();
        unblock.countDown();
        assertThat(broker.acks(3)).containsExactly(3, 4, 5);
        broker.assertSilent();
        assertThat(applied).containsExactly("A1", "A2", "A3", "S1", "S2");
        assertThat(copies.subList(4, 6))
                .containsOnly(
                        adapter == Adapter.PAHO
                                ? Explanation.Copy.RETRANSMISSION
                                : Explanation.Copy.INDETERMINATE);
    }

    @Test
    void anAcknowledgementOfAnEarlierConnectionDoesNothing() throws Exception {
        builder.onHandlerFailure(1000, FailurePolicy.STOP_WORKER);
        start(gate(), "S1");
        eventually(() -> assertThat(worker.unacknowledged()).isOne());
        broker.drop();
        broker.accept(false, 0, true);
        broker.subAck(1);
        broker.publish(1, false, "F1");
        unblock.countDown();
        eventually(() -> assertThat(applied).containsExactly("S1"));
        broker.assertSilent();
        broken = false;
        assertThat(broker.acks(1)).containsExactly(1);
    }

    @Test
    void keepsReconnectingUntilTheBrokerAccepts() throws Exception {
        start(gate());
        broker.drop();
        broker.accept(false, 0x88, true);
        broker.drop();
        broker.accept(true, 0, true);
        broker.drop();
        broker.accept(true, 0, true);
        broker.subAck(1);
        broker.publish(1, false, "A1");
        assertThat(broker.acks(1)).containsExactly(1);
    }

    @Test
    void anUndecodableMessageStopsTheWorkerUnacknowledged() throws Exception {
        start(gate(), "A1", "A\nx", "A2");
        assertThat(broker.acksBeforeDisconnect()).containsExactly(1);
        assertThatThrownBy(worker::await)
                .hasMessageContaining("cannot decode 3 bytes on t")
                .hasMessageNotContaining("\n");
    }

    @Test
    void aFailingHandlerIsRetriedAndThenStopsTheWorkerUnacknowledged() throws Exception {
        builder.onHandlerFailure(2, FailurePolicy.STOP_WORKER);
        start(gate(), "A1", "F1", "F2");
        assertThat(broker.acksBeforeDisconnect()).containsExactly(1);
        assertThatThrownBy(worker::await)
                .hasMessageContaining("F/0/1")
                .hasRootCauseMessage("failure 2");
    }

    @Test
    void quarantineStoresFailuresAndLetsOtherDevicesContinue() throws Exception {
        builder.onHandlerFailure(1, FailurePolicy.QUARANTINE)
                .onUndecodable(FailurePolicy.QUARANTINE);
        var gate = gate();
        start(gate, "F1", "junk", "F2", "A1");
        assertThat(broker.acks(4)).containsExactly(1, 2, 3, 4);
        assertThat(store.deadLetters(9))
                .extracting(letter -> letter.message().text())
                .containsExactly("junk");
        assertThat(store.stopped(9)).extracting(Checkpoint::next).containsExactly(1L);
        broken = false;
        gate.resume(new DeviceKey("F", 0));
        eventually(() -> assertThat(applied).containsExactly("A1", "F1", "F2"));
    }

    @Test
    void aFullGapBufferWithholdsTheAcknowledgementButAdmitsThePredecessor() throws Exception {
        gates.gapCapacity(1);
        start(gate(), "A2", "A3");
        assertThat(broker.acks(1)).containsExactly(1);
        broker.assertSilent();
        broker.publish(3, false, "A1");
        assertThat(broker.acks(2)).containsExactly(2, 3);
        eventually(() -> assertThat(applied).containsExactly("A1", "A2", "A3"));
    }

    @Test
    void aDatabaseOutageWithholdsAcknowledgementsUntilItEnds() throws Exception {
        Postgres postgres = Postgres.shared();
        String url = postgres.newSchema();
        CountDownLatch inEffect = new CountDownLatch(1);
        try (JdbcStore database = JdbcStore.open(url)) {
            database.execute("CREATE TABLE effect (n SERIAL, record TEXT)");
            builder.onHandlerFailure(1, FailurePolicy.STOP_WORKER);
            start(
                    Gate.ordered(database, Bootstrap.startAt(1))
                            .build((event, tx) -> {
                                inEffect.countDown();
                                unblock.await();
                                tx.update("INSERT INTO effect (record) VALUES (?)", event.text());
                            }),
                    "A1",
                    "A3",
                    "A2");
            inEffect.await();
            postgres.crash();
            try {
                unblock.countDown();
                broker.assertSilent();
            } finally {
                postgres.start();
            }
            assertThat(broker.acks(3)).containsExactly(1, 2, 3);
            eventually(() ->
                    assertThat(Fixtures.column(url, "SELECT record FROM effect ORDER BY n"))
                            .containsExactly("A1", "A2", "A3"));
        }
    }

    @Test
    void holdsNoMoreThanItsReceiveMaximumIfTheBrokerSendsMore() throws Exception {
        builder.receiveMaximum(2);
        start(gate(), "S1", "S2", "S3");
        if (adapter == Adapter.HIVEMQ) {
            assertThat(broker.acksBeforeDisconnect()).isEmpty();
            assertThat(broker.disconnectReason()).isEqualTo(0x93);
            broker.accept(true, 0, true);
            broker.subAck(1);
            for (int id = 1; id <= 3; id++) {
                broker.publish(id, true, "S" + id);
            }
        }
        broker.publish(4, false, "A1");
        eventually(() -> assertThat(worker.unacknowledged()).isEqualTo(2));
        broker.assertSilent();
        assertThat(applied).isEmpty();
        unblock.countDown();
        assertThat(broker.acks(4)).containsExactly(1, 2, 3, 4);
    }

    @ParameterizedTest
    @CsvSource({"0,only QoS 0", "135,refuses $share/g/t with reason code 0x87"})
    void doesNotStartWithoutItsSubscription(int code, String error) throws Exception {
        var starting = starting(gate());
        broker.accept(false, 0, true);
        broker.subAck(code);
        broker.acksBeforeDisconnect();
        assertThatThrownBy(starting::join).hasMessageContaining(error);
    }

    @Test
    void sendsNoIdentifierToABrokerWithoutThem() throws Exception {
        builder.subscribe(Subscription.of("u").withIdentifier(7));
        var starting = starting(gate());
        broker.accept(false, 0, false);
        broker.acksBeforeDisconnect();
        assertThatThrownBy(starting::join)
                .hasMessageContaining("does not offer subscription identifiers");
    }

    @Test
    void sendsItsLoginAndNamesARefusal() throws Exception {
        Connector connector =
                adapter == Adapter.PAHO
                        ? PahoConnector.to(
                                "tcp://127.0.0.1:" + broker.port(),
                                options -> options.setUserName("billing"))
                        : HiveMqConnector.of(client ->
                                client.serverHost(Fixtures.HOST)
                                        .serverPort(broker.port())
                                        .simpleAuth()
                                        .username("billing")
                                        .applySimpleAuth());
        builder = Worker.builder(connector, "w").subscribe("t");
        var starting = starting(gate());
        assertThat(broker.accept(false, 0x87, true)).contains("billing");
        assertThatThrownBy(starting::join).hasMessageFindingMatch("(?i)not.authorized");
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false"})
    void withAFullWindowOnlyAnOutagePostponesTheGapTimeout(boolean outage, boolean timesOut)
            throws Exception {
        AtomicInteger seconds = new AtomicInteger();
        gates.gapCapacity(1)
                .clock(() -> Instant.ofEpochSecond(seconds.get()))
                .onGap(Duration.ofSeconds(5), GapProcedure.reset());
        builder.receiveMaximum(1);
        Gate<Transaction> gate = gate();
        start(gate, "A2");
        broker.acks(1);
        eventually(() -> assertThat(worker.unacknowledged()).isZero());
        broker.publish(2, false, "A3");
        eventually(() -> assertThat(worker.unacknowledged()).isOne());
        seconds.set(4);
        if (outage) {
            broker.drop();
            broker.accept(false, 0x88, true);
        }
        for (int i = 0; i < 2; i++) {
            broker.drop();
            broker.accept(true, 0, true);
            broker.subAck(1);
            broker.assertSilent();
        }
        seconds.set(6);
        gate.sweep();
        assertThat(store.checkpoint(new DeviceKey("A", 0)).orElseThrow().next() > 1)
                .isEqualTo(timesOut);

        seconds.set(10);
        eventually(() -> assertThat(applied).containsExactly("A2", "A3"));
    }
}
