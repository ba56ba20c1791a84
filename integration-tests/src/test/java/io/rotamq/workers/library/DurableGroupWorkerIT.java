package io.rotamq.workers.library;

import static io.rotamq.worker.testkit.Fixtures.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import io.rotamq.testkit.Fresh;
import io.rotamq.worker.FailurePolicy;
import io.rotamq.worker.GroupOptions;
import io.rotamq.worker.SubscriptionType;
import io.rotamq.worker.Worker;
import io.rotamq.worker.WorkerBuilder;
import io.rotamq.worker.WorkerCounter;
import io.rotamq.worker.client.Connector;
import io.rotamq.worker.client.HiveMqConnector;
import io.rotamq.worker.client.PahoConnector;
import io.rotamq.worker.event.Decoder;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.Outcome;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.store.MemoryStore;
import io.rotamq.worker.store.Transaction;
import io.rotamq.worker.testkit.Adapter;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.workers.trial.TrialBrokers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The library on this broker. A payload such as A2 is record 2 of device A; S is slow, F fails. */
class DurableGroupWorkerIT {
    private static TrialBrokers brokers;
    private static Mqtt5BlockingClient publisher;

    private final String stream = Fresh.topic();
    private final String filter = "$share/workers/" + stream + "/#";
    private final MemoryStore store = new MemoryStore();
    private final List<String> started = new CopyOnWriteArrayList<>();
    private final List<String> applied = new CopyOnWriteArrayList<>();
    private final CountDownLatch unblock = new CountDownLatch(1);
    private final Gate<Transaction> gate = Gate.streamPosition(store).build(this::apply);

    @BeforeAll
    static void start(@TempDir Path directory) {
        brokers = TrialBrokers.standalone(directory);
        publisher =
                Mqtt5Client.builder().serverHost(Fixtures.HOST).serverPort(port()).buildBlocking();
        publisher.connect();
    }

    @AfterAll
    static void stop() {
        publisher.disconnect();
        brokers.close();
    }

    @AfterEach
    void unblock() {
        unblock.countDown();
    }

    private static int port() {
        return brokers.broker().port();
    }

    private void apply(Event event, Transaction tx) throws Exception {
        started.add(
                event.text()
                        + " attempt "
                        + event.message().lastUserProperty("attempt").orElse("-"));
        if (event.text().startsWith("S")) {
            unblock.await();
        }
        if (event.text().startsWith("F")) {
            throw new IOException("no such meter");
        }
        applied.add(event.text());
    }

    private WorkerBuilder worker(Adapter adapter) {
        return Worker.builder(adapter.to(port()), stream).subscribe(filter);
    }

    /** Each message has the broker's property names too, with other values. */
    private void publish(String... payloads) {
        for (String payload : payloads) {
            publisher
                    .publishWith()
                    .topic(stream + "/" + payload.charAt(0))
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload(payload.getBytes(UTF_8))
                    .userProperties()
                    .add("device", payload.substring(0, 1))
                    .add("sequence", payload.substring(1))
                    .add("offset", "5")
                    .add("stream-id", "mine")
                    .add("ack-timeout-ms", "soon")
                    .add("rotamq-settle", "$SYS/settle/#")
                    .applyUserProperties()
                    .send();
        }
    }

    private long count(String name) throws IOException {
        return brokers.group(stream).findValues(name).getFirst().asLong();
    }

    private void awaitNoLag() {
        eventually(() -> assertThat(brokers.lag(stream)).isZero());
    }

    @ParameterizedTest
    @EnumSource
    void appliesUnnumberedRecordsOnceThroughAReplayAndARecreatedStream(Adapter adapter) {
        brokers.declare(stream);
        publish("A1", "A1", "A2");
        try (Worker worker = worker(adapter).start(gate)) {
            assertThat(worker.settlesExplicitly()).isTrue();
            awaitNoLag();
            brokers.groups("seek", stream, "earliest");
            eventually(() -> assertThat(gate.count(Outcome.DUPLICATE)).isEqualTo(3));
        }
        brokers.streams("delete", stream, "--discard");
        brokers.declare(stream);
        publish("A3", "A4");
        try (Worker worker = worker(adapter).start(gate)) {
            eventually(() -> assertThat(applied).containsExactly("A1", "A1", "A2", "A3", "A4"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSlowJobDelaysOnlyItsKeyAndOutlastsItsTimeout(Adapter adapter) throws Exception {
        brokers.declare(stream, "--ack-timeout", "1s", "--max-attempts", "1");
        try (Worker worker = worker(adapter).receiveMaximum(2).start(gate)) {
            publish("S1", "S2", "A1", "A2", "A3", "B1");
            eventually(() -> assertThat(applied).containsExactlyInAnyOrder("A1", "A2", "A3", "B1"));
            eventually(() -> assertThat(worker.count(WorkerCounter.EXTEND)).isGreaterThan(6));
            unblock.countDown();
            awaitNoLag();
        }
        assertThat(started).hasSize(6).allMatch(job -> job.endsWith("attempt 1"));
        assertThat(count("timed-out")).isZero();
    }

    /** It waits for 20 s; the test above has extensions within a timeout. */
    @Test
    @Tag("full")
    void reportsOnALongJobInAGroupWithoutATimeout() throws Exception {
        brokers.declare(stream);
        try (Worker worker = worker(Adapter.PAHO).start(gate)) {
            publish("S1");
            eventually(() -> assertThat(worker.count(WorkerCounter.EXTEND)).isPositive());
            unblock.countDown();
            awaitNoLag();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aJobOfTenTimesTheTimeoutAndTheKeepAliveRunsOnce(Adapter adapter) throws Exception {
        brokers.declare(stream, "--ack-timeout", "1s");
        Connector connector =
                adapter == Adapter.PAHO
                        ? PahoConnector.to(
                                "tcp://127.0.0.1:" + port(),
                                options -> options.setKeepAliveInterval(1))
                        : HiveMqConnector.to(Fixtures.HOST, port())
                                .withKeepAlive(Duration.ofSeconds(1));
        try (Worker worker = Worker.builder(connector, stream).subscribe(filter).start(gate)) {
            publish("S1");
            eventually(() -> assertThat(worker.count(WorkerCounter.EXTEND)).isGreaterThan(40));
            unblock.countDown();
            awaitNoLag();
            assertThat(worker.count(WorkerCounter.RECONNECTS)).isZero();
        }
        assertThat(started).containsExactly("S1 attempt 1");
        assertThat(count("redelivered")).isZero();
    }

    @Test
    void aDatabaseOutageUsesUpNoAttempt() throws Exception {
        brokers.declare(stream, "--ack-timeout", "1s", "--max-attempts", "2");
        Postgres postgres = Postgres.shared();
        try (JdbcStore database = JdbcStore.open(postgres.newSchema());
                Worker worker =
                        worker(Adapter.HIVEMQ)
                                .start(
                                        Gate.ordered(database, Bootstrap.startAt(1))
                                                .build(this::apply))) {
            postgres.crash();
            try {
                publish("A1", "A2");
                eventually(() -> assertThat(worker.count(WorkerCounter.EXTEND)).isGreaterThan(10));
            } finally {
                postgres.start();
            }
            awaitNoLag();
            assertThat(database.stopped(1)).isEmpty();
        }
        assertThat(started).containsExactly("A1 attempt 1", "A2 attempt 1");
        assertThat(count("timed-out")).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void failedJobsAreRetriedAndGivenUpByTheGroup(Adapter adapter) {
        brokers.declare(stream, "--max-attempts", "3", "--dead-letter-topic", "dead/" + stream);
        Decoder decoder =
                message -> {
                    Long.parseLong(message.text().substring(1));
                    return Decoder.streamPosition().decode(message);
                };
        try (Worker worker =
                worker(adapter)
                        .decoder(decoder)
                        .onHandlerFailure(1, FailurePolicy.REDELIVER)
                        .onUndecodable(FailurePolicy.DEAD_LETTER)
                        .start(gate)) {
            publish("F1", "Ajunk", "A1");
            awaitNoLag();
        }
        assertThat(started)
                .containsExactlyInAnyOrder(
                        "F1 attempt 1", "F1 attempt 2", "F1 attempt 3", "A1 attempt 1");
        assertThat(brokers.streams("read", stream + "-dead", "--json"))
                .contains("F1", "Ajunk", "cannot decode 5 bytes");
        assertThat(store.deadLetters(1)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void anOrderlyStopSettlesWhatItFinishedAndCostsTheRestNoAttempt(Adapter adapter)
            throws Exception {
        brokers.declare(stream, "--max-attempts", "1");
        Worker worker =
                worker(adapter).onHandlerFailure(1000, FailurePolicy.STOP_WORKER).start(gate);
        publish("F1", "S1");
        eventually(() -> assertThat(started).contains("F1 attempt 1", "S1 attempt 1"));
        Thread.ofPlatform().start(worker::close);
        eventually(() -> assertThat(worker.isConnected()).isFalse());
        unblock.countDown();
        worker.await();
        eventually(() -> assertThat(count("acknowledged")).isOne());
        List<String> rest = new CopyOnWriteArrayList<>();
        try (Worker next =
                worker(adapter)
                        .start(
                                Gate.streamPosition(store)
                                        .build((event, tx) -> rest.add(event.text())))) {
            awaitNoLag();
        }
        assertThat(rest).containsExactly("F1");
    }

    @ParameterizedTest
    @EnumSource
    void declaresAGroupAndTakesOnlyItsKeys(Adapter adapter) throws Exception {
        brokers.streams(
                "create",
                stream,
                "--topic",
                stream + "/#",
                "--key",
                "topic-level:2",
                "--client-subscriptions");
        publish("A0");
        GroupOptions options =
                GroupOptions.DEFAULT
                        .withType(SubscriptionType.KEY_SHARED)
                        .withStart("latest")
                        .withKeyFilters("A", "C*");
        try (Worker worker =
                Worker.builder(adapter.to(port()), stream).subscribe(filter, options).start(gate)) {
            publish("A1", "B1", "C1");
            eventually(() -> assertThat(applied).containsExactlyInAnyOrder("A1", "C1"));
            eventually(() -> assertThat(brokers.lag(stream)).as("B1 waits").isOne());
            assertThat(brokers.group(stream).path("type").asString()).isEqualTo("key_shared");
            WorkerBuilder other =
                    Worker.builder(adapter.to(port()), Fresh.id())
                            .subscribe(
                                    filter,
                                    GroupOptions.DEFAULT.withType(SubscriptionType.FAILOVER));
            assertThatThrownBy(() -> other.start(Gate.latestState(store).build(this::apply)))
                    .hasMessageContaining("0x83: check the subscription type");
        }
    }

    @ParameterizedTest
    @EnumSource
    void choosesThePlainGroupsKey(Adapter adapter) {
        GroupOptions options =
                GroupOptions.DEFAULT.withRoutingKey("topic-level:2").withKeyFilters("A");
        var ordered = Gate.ordered(store, Bootstrap.startAt(1)).build(this::apply);
        try (Worker _ =
                Worker.builder(adapter.to(port()), stream)
                        .subscribe(filter, options)
                        .start(ordered)) {
            publish("B1", "A1");
            eventually(() -> assertThat(applied).containsExactly("A1"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPlainGroupFallsBackToPubackAndKeepsQueueingForAClosedWorker(Adapter adapter) {
        assertThatThrownBy(() -> worker(adapter).start(gate))
                .hasMessageContaining("needs a durable group");
        var ordered = Gate.ordered(store, Bootstrap.startAt(1)).build(this::apply);
        try (Worker worker = worker(adapter).start(ordered)) {
            assertThat(worker.settlesExplicitly()).isFalse();
            publish("A1");
            eventually(() -> assertThat(applied).hasSize(1));
        }
        publish("A2");
        try (Worker worker = worker(adapter).start(ordered)) {
            eventually(() -> assertThat(applied).containsExactly("A1", "A2"));
        }
    }

    @Test
    void takesOverASessionThatSettledByPuback() {
        brokers.declare(stream);
        var former =
                Mqtt5Client.builder()
                        .identifier(stream)
                        .serverHost(Fixtures.HOST)
                        .serverPort(port())
                        .buildBlocking();
        former.connectWith().sessionExpiryInterval(600).send();
        former.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
        former.disconnect();
        publish("A1", "A2", "B1");
        try (Worker worker = worker(Adapter.PAHO).start(gate)) {
            awaitNoLag();
        }
        assertThat(applied).containsExactlyInAnyOrder("A1", "A2", "B1");
        assertThat(gate.count(Outcome.COMMITTED)).isEqualTo(3);
    }
}
