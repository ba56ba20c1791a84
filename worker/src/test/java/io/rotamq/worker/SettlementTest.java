package io.rotamq.worker;

import static io.rotamq.worker.testkit.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.GateBuilder;
import io.rotamq.worker.gate.GateCounter;
import io.rotamq.worker.gate.RebootPolicy;
import io.rotamq.worker.metrics.WorkerMetrics;
import io.rotamq.worker.store.MemoryStore;
import io.rotamq.worker.store.Transaction;
import io.rotamq.worker.testkit.FakeConnection;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a worker acknowledges and settles. Device S is slow; a payload "bad" fails. */
class SettlementTest {
    private final FakeConnection broker = new FakeConnection();
    private final MemoryStore store = new MemoryStore();
    private final List<String> applied = new CopyOnWriteArrayList<>();
    private final CountDownLatch slowStarted = new CountDownLatch(1);
    private final CountDownLatch unblock = new CountDownLatch(1);
    private final AtomicInteger failuresLeft = new AtomicInteger(Integer.MAX_VALUE);
    private Worker worker;

    @AfterEach
    void stop() {
        unblock.countDown();
        if (worker != null) {
            worker.close();
        }
    }

    private GateBuilder<Transaction> ordered() {
        return Gate.ordered(store, Bootstrap.startAt(1));
    }

    private void start(WorkerBuilder builder, GateBuilder<Transaction> gate) {
        worker = builder.start(gate.build(this::apply));
    }

    private void apply(Event event, Transaction tx) throws Exception {
        if (event.device().equals("S")) {
            slowStarted.countDown();
            unblock.await();
        }
        if (event.text().equals("bad") && failuresLeft.getAndDecrement() > 0) {
            throw new IOException("bad");
        }
        applied.add(event.text());
    }

    @Test
    void acknowledgesOnReceiptAndSettlesInAnyOrder() {
        start(broker.worker("durable"), ordered());
        broker.deliver("S1");
        broker.deliver("A1");
        eventually(
                () -> assertThat(broker.sent).containsExactly("PUBACK S1", "PUBACK A1", "done A1"));
        unblock.countDown();
        eventually(() -> assertThat(broker.sent).endsWith("done S1"));
    }

    /** With one commit thread, B1 is applied only after the failure has been handled. */
    private void failBeforeTheSuback(String shareName) {
        broker.beforeSuback =
                () -> {
                    broker.deliver("A1", "bad");
                    eventually(() -> assertThat(failuresLeft).hasValueLessThan(Integer.MAX_VALUE));
                    broker.deliver("B1");
                    eventually(() -> assertThat(applied).contains("B1"));
                };
        start(
                broker.worker(shareName)
                        .commitThreads(1)
                        .onHandlerFailure(1, FailurePolicy.REDELIVER),
                ordered());
    }

    @Test
    void aJobThatFailsBeforeTheSubackGoesBackToItsDurableGroup() {
        failBeforeTheSuback("durable");
        eventually(() -> assertThat(broker.sent).contains("retry A1"));
        assertThat(store.stopped(9)).isEmpty();
    }

    @Test
    void aJobThatFailsBeforeTheSubackOfAPlainGroupIsQuarantined() {
        failBeforeTheSuback("plain");
        eventually(() -> assertThat(broker.sent).contains("PUBACK A1"));
        assertThat(store.stopped(9)).hasSize(1);
    }

    @Test
    void aJobThatIsUndecodableBeforeTheSubackGoesBackToItsDurableGroup() {
        broker.beforeSuback = () -> broker.deliver("Ax");
        start(broker.worker("durable").onUndecodable(FailurePolicy.REDELIVER), ordered());
        eventually(() -> assertThat(broker.sent).contains("retry Ax"));
        assertThat(store.deadLetters(9)).isEmpty();
    }

    @Test
    void aFailedJobIsNotOvertakenIfTheConnectionEndsBeforeTheSuback() {
        failuresLeft.set(1);
        broker.beforeSuback =
                () -> {
                    broker.deliver("A3", "bad");
                    eventually(() -> assertThat(failuresLeft).hasValue(0));
                    broker.deliver("A7");
                    broker.drop();
                    throw new IOException("dropped");
                };
        start(
                broker.worker("durable").onHandlerFailure(1, FailurePolicy.REDELIVER),
                Gate.streamPosition(store));
        broker.deliver("A3", "bad");
        broker.deliver("A7");
        eventually(() -> assertThat(broker.sent).contains("done A7"));
        assertThat(applied).containsExactly("bad", "A7");
        assertThat(broker.sent).containsOnlyOnce("PUBACK A3", "PUBACK A7");
        assertThat(store.deadLetters(9)).isEmpty();
    }

    @Test
    void eachDurableGroupHasAWindowOfItsOwn() {
        start(broker.worker("durable").subscribe("$share/durable/u").receiveMaximum(1), ordered());
        Stream.of("S1", "A1").forEach(broker::deliver);
        eventually(() -> assertThat(broker.sent).contains("done A1"));
    }

    @Test
    void aPublishersSettleTopicDoesNotMakeAPlainGroupAcknowledgeEarly() throws Exception {
        start(broker.worker("plain").onHandlerFailure(1, FailurePolicy.DEAD_LETTER), ordered());
        broker.deliver("S1");
        slowStarted.await();
        assertThat(broker.sent).isEmpty();
        unblock.countDown();
        broker.deliver("A1", "bad");
        eventually(() -> assertThat(broker.sent).contains("PUBACK S1", "PUBACK A1"));
        assertThat(store.stopped(9)).as("quarantined instead").hasSize(1);
        worker.close();
        assertThat(broker.sent).doesNotContain("UNSUBSCRIBE").endsWith("DISCONNECT");
    }

    @Test
    void anOrderlyStopUnsubscribesThenFinishesItsJobsThenDisconnects() throws Exception {
        start(broker.worker("durable"), ordered());
        broker.deliver("S1");
        new Thread(worker::close).start();
        eventually(() -> assertThat(broker.sent).contains("UNSUBSCRIBE"));
        unblock.countDown();
        worker.await();
        assertThat(broker.sent)
                .containsExactly("PUBACK S1", "UNSUBSCRIBE", "done S1", "DISCONNECT");
    }

    @Test
    void aFailureStopsTheWorkerWithoutSettlingOrApplyingWhatFollows() {
        start(
                broker.worker("durable").onHandlerFailure(2, FailurePolicy.STOP_WORKER),
                Gate.streamPosition(store));
        broker.deliver("A3", "bad");
        broker.deliver("A7");
        assertThatThrownBy(worker::await).hasRootCauseMessage("bad");
        assertThat(broker.sent)
                .filteredOn(packet -> !packet.startsWith("PUBACK"))
                .containsExactly("DISCONNECT");
        assertThat(applied).isEmpty();
    }

    @Test
    void aRetriedRecordIsNotOvertakenAtAGateByPosition() {
        failuresLeft.set(2);
        start(broker.worker("durable"), Gate.streamPosition(store));
        broker.deliver("A3", "bad");
        Stream.of("A7", "A9").forEach(broker::deliver);
        eventually(() -> assertThat(applied).containsExactly("bad", "A7", "A9"));
    }

    @Test
    void aQuarantinedRecordFreesItsKeyAtAGateByPosition() {
        start(
                broker.worker("durable").onHandlerFailure(1, FailurePolicy.QUARANTINE),
                Gate.streamPosition(store));
        broker.deliver("A3", "bad");
        broker.deliver("A7");
        eventually(() -> assertThat(broker.sent).containsSubsequence("done A3", "done A7"));
        assertThat(store.deadLetters(9)).hasSize(1);
    }

    @Test
    void queuedJobsOfALostConnectionAreLeftToTheBroker() throws Exception {
        start(broker.worker("durable"), ordered());
        broker.deliver("S1");
        slowStarted.await();
        broker.deliver("S2");
        broker.drop();
        unblock.countDown();
        eventually(() -> assertThat(worker.unacknowledged()).isZero());
        assertThat(applied).containsExactly("S1");
        assertThat(broker.sent).noneMatch(packet -> packet.startsWith("done"));
    }

    @Test
    void recordsFromBeforeAndAfterARebootThatMeetInAQueueKeepTheirOrder() {
        start(broker.worker("plain"), ordered().onReboot(RebootPolicy.NEW_GENERATION));
        Stream.of("S1", "S2", "S3").forEach(broker::deliver);
        Stream.of("S1", "S2").forEach(job -> broker.deliver(job, "new " + job));
        unblock.countDown();
        eventually(() -> assertThat(applied).containsExactly("S1", "S2", "S3", "new S1", "new S2"));
        assertThat(worker.gate().count(GateCounter.REBOOTS)).isOne();
    }

    @Test
    void aGateByPositionRefusesAPlainGroup() {
        assertThatThrownBy(() -> start(broker.worker("plain"), Gate.streamPosition(store)))
                .hasMessageContaining("needs a durable group");
    }

    @Test
    void micrometerSeesOutcomesSettlementsAndFailures() {
        start(broker.worker("durable").onHandlerFailure(2, FailurePolicy.REDELIVER), ordered());
        var registry = new SimpleMeterRegistry();
        new WorkerMetrics(worker, "pool", "billing").bindTo(registry);
        Stream.of("A1", "A1", "A2", "S1").forEach(broker::deliver);
        broker.deliver("B1", "bad");
        eventually(() ->
                assertThat(registry.get("rotamq.worker.unacknowledged").gauge().value()).isOne());
        Map.of(
                        "records outcome committed",
                        2,
                        "records outcome duplicate",
                        1,
                        "settlements verdict done",
                        3,
                        "settlements verdict retry",
                        1,
                        "handler.failures pool billing",
                        2)
                .forEach((meter, count) -> {
                    String[] words = meter.split(" ", -1);
                    var counter =
                            registry.get("rotamq.worker." + words[0])
                                    .tag(words[1], words[2])
                                    .functionCounter();
                    assertThat(counter.count()).as(meter).isEqualTo((double) count);
                });
        assertThat(registry.get("rotamq.worker.transactions").functionTimer().count()).isEqualTo(5);
        assertThat(registry.get("rotamq.worker.connected").gauge().value()).isOne();
    }
}
