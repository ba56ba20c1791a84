package io.rotamq.worker;

import static io.rotamq.worker.testkit.Fixtures.column;
import static io.rotamq.worker.testkit.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Effect;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.jdbc.JdbcOptions;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.jdbc.JdbcTransaction;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.testkit.CapturedLog;
import io.rotamq.worker.testkit.FakeConnection;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.Postgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One device's slow effect, on PostgreSQL unless a test says otherwise. Device S is slow. */
class SlowEffectIT {
    private static final List<String> OTHERS = List.of("A1", "B1", "C1", "T1", "U1");

    private final FakeConnection broker = new FakeConnection();
    private final CapturedLog log = new CapturedLog();
    private final CountDownLatch unblock = new CountDownLatch(1);
    private final CountDownLatch queued = new CountDownLatch(1);
    private final Semaphore occupied = new Semaphore(0);
    private String url;
    private JdbcStore store;
    private Worker worker;

    @BeforeEach
    void createTable() throws Exception {
        url = Postgres.shared().newSchema();
        Fixtures.execute(url, "CREATE TABLE effect (record TEXT)");
    }

    @AfterEach
    void stop() {
        unblock.countDown();
        worker.close();
        store.close();
        log.close();
    }

    private void start(Duration lease, Effect<Event, JdbcTransaction> slow) {

        store = JdbcStore.open(url, JdbcOptions.DEFAULT.withLease(lease));
        worker =
                broker.worker("durable")
                        .commitThreads(2)
                        .onHandlerFailure(2, FailurePolicy.QUARANTINE)
                        .start(
                                Gate.ordered(store, Bootstrap.startAt(1))
                                        .build((event, tx) -> apply(event, tx, slow)));
    }

    private void apply(Event event, JdbcTransaction tx, Effect<Event, JdbcTransaction> slow)
            throws Exception {
        if (event.text().equals("wait")) {
            occupied.release();
            queued.await();
            return;
        }
        if (event.device().equals("S")) {
            slow.apply(event, tx);
        }
        tx.update("INSERT INTO effect VALUES (?)", event.text());
    }

    /** Occupies both commit threads first, so that the six devices share one transaction. */
    private void deliverTogether() throws InterruptedException {
        for (String job : List.of("X1", "Y1")) {
            broker.deliver(job, "wait");
            occupied.acquire();
        }
        Stream.of("A1", "B1", "C1", "S1", "T1", "U1").forEach(broker::deliver);
        queued.countDown();
    }

    private void awaitOthersThenTheSlowDevice(Runnable release) {
        eventually(() -> assertThat(effects()).isEqualTo(OTHERS));
        eventually(() ->
                assertThat(broker.sent)
                        .containsAll(OTHERS.stream().map(job -> "done " + job).toList()));
        assertThat(broker.sent).doesNotContain("done S1");
        release.run();
        eventually(() -> assertThat(effects()).containsOnlyOnce("S1").hasSize(6));
        assertThat(worker.count(WorkerCounter.HANDLER_FAILURES)).isZero();
        assertThat(log.lines).noneMatch(line -> line.contains("the database failed"));
    }

    private List<String> effects() throws Exception {
        return column(url, "SELECT record FROM effect ORDER BY record");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOtherDevicesOfItsTransactionGoOn(boolean slowStatement) throws Exception {
        AtomicBoolean first = new AtomicBoolean(slowStatement);
        start(
                Duration.ofMinutes(5),
                (event, tx) -> {
                    if (first.getAndSet(false)) {
                        tx.update("DO $$ BEGIN PERFORM pg_sleep(300); END $$");
                    }
                    unblock.await();
                });
        deliverTogether();
        awaitOthersThenTheSlowDevice(unblock::countDown);
        assertThat(log.lines).anyMatch(line -> line.contains("S/0/1 has run for 2 s"));
    }

    @Test
    void devicesDoNotWaitBehindOneThatAnotherWorkerHolds() throws Exception {
        start(Duration.ofMinutes(5), (event, tx) -> {});
        Lease<?> elsewhere = store.acquire(List.of(new DeviceKey("S", 0)));
        deliverTogether();
        awaitOthersThenTheSlowDevice(elsewhere::close);
    }

    @Test
    void anEffectThatOutlastsItsLeaseIsNamedAndUsesUpItsAttempts() {
        start(
                Duration.ofMillis(500),
                (event, tx) -> {
                    String session = column(tx.connection(), "SELECT pg_backend_pid()").get(0);
                    String alive = "SELECT 1 FROM pg_stat_activity WHERE pid = " + session;
                    eventually(() -> assertThat(column(url, alive)).isEmpty());
                });
        broker.deliver("S1");
        eventually(() -> assertThat(broker.sent).contains("done S1"));
        assertThat(store.stopped(9))
                .singleElement()
                .satisfies(c -> assertThat(c.stopReason()).contains("S/0/1 outlasted its lease"));
        assertThat(worker.count(WorkerCounter.HANDLER_FAILURES)).isEqualTo(2);
        assertThat(log.lines)
                .anyMatch(line -> line.contains("attempt 1 of 2: the effect of S/0/1"));
    }

    @Test
    void withoutExplicitSettlementOthersAreAppliedAndOnlyLaterAcknowledgementsWait()
            throws Exception {
        broker.offersSettlement = false;
        start(Duration.ofMinutes(5), (event, tx) -> unblock.await());
        deliverTogether();

        eventually(() -> assertThat(effects()).isEqualTo(OTHERS));
        eventually(() -> assertThat(broker.sent).endsWith("PUBACK C1"));
        unblock.countDown();
        eventually(() -> assertThat(broker.sent).endsWith("PUBACK S1", "PUBACK T1", "PUBACK U1"));
    }

    @Test
    void onSqliteOthersWaitForTheLockAndLoseNoAttempt(@TempDir Path directory) throws Exception {
        useSqlite(directory);
        start(
                Duration.ofMillis(200),
                (event, tx) -> {
                    occupied.release();
                    unblock.await();
                });
        broker.deliver("S1");
        occupied.acquire();
        broker.deliver("A1");

        eventually(() ->
                assertThat(log.lines)
                        .anyMatch(line -> line.contains("S/0/1 has run for 2 s"))
                        .anyMatch(line -> line.contains("another transaction holds a lock")));
        unblock.countDown();
        eventually(() -> assertThat(broker.sent).contains("done S1", "done A1"));
        assertThat(effects()).containsExactly("A1", "S1");
        assertThat(worker.count(WorkerCounter.HANDLER_FAILURES)).isZero();
        assertThat(log.lines).noneMatch(line -> line.contains("the database failed"));
    }

    @Test
    void onSqliteASlowPreparationDelaysNoOtherDevice(@TempDir Path directory) throws Exception {
        useSqlite(directory);
        store = JdbcStore.open(url);
        Gate<JdbcTransaction> gate =
                Gate.ordered(store, Bootstrap.startAt(1))
                        .build(
                                event -> {
                                    if (event.device().equals("S")) {
                                        unblock.await();
                                    }
                                    return event.text();
                                },
                                (text, tx) -> tx.update("INSERT INTO effect VALUES (?)", text));
        worker = broker.worker("durable").prepareThreads(2).start(gate);
        broker.deliver("S1");
        OTHERS.forEach(broker::deliver);

        awaitOthersThenTheSlowDevice(unblock::countDown);
    }

    private void useSqlite(Path directory) throws Exception {
        url = "jdbc:sqlite:" + directory.resolve("worker.db");
        Fixtures.execute(url, "CREATE TABLE effect (record TEXT)");
    }
}
