package io.rotamq.access;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.worker.Worker;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.store.MemoryStore;
import io.rotamq.worker.testkit.Adapter;
import io.rotamq.workers.runner.RunningWork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A worker whose access rule is removed says so, and goes on when the rule is back. */
class RevokedWorkersIT {
    private static final String ALLOWED = "security.acl: [{topic: '#'}]";
    private static final String REVOKED = "security.acl: [{topic: '#', action: publish}]";
    private static final String REASON = "the access rules no longer allow the subscription to ";

    @TempDir static Path directory;
    @AutoClose private static ConfiguredBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = new ConfiguredBroker(directory, ALLOWED);
        assertThat(broker.run("groups create durable durable/#").status()).isZero();
    }

    @BeforeEach
    void allow() throws Exception {
        broker.reload(ALLOWED);
    }

    private static void publish(String topic, String payload) {
        broker.client(ConnectPacket.v5("")).publish(topic, payload, 1);
    }

    private static void awaitSubscriber(String topic) {
        eventually(() ->
                assertThat(broker.json("clients subscriptions --topic " + topic).path("items"))
                        .hasSize(1));
    }

    @ParameterizedTest
    @CsvSource({"--group=durable, durable/1", "$share/plain/plain/#, plain/1", "all/#, all/1"})
    void aRunnerSaysSoAndGoesOn(String source, String topic, @TempDir Path own) throws Exception {
        Path done = own.resolve("done");
        try (RunningWork work = new RunningWork(broker.port("mqtt"), source, "--", "touch", done)) {
            work.awaitSubscribed();

            broker.reload(REVOKED);
            work.awaitLog(REASON).awaitLog("the runner needs an access rule");
            assertThat(broker.run("clients refusals --search " + work.clientId()).out())
                    .contains("subscription_revoked", "rotamq acl add");

            broker.reload(ALLOWED);
            awaitSubscriber(topic);
            publish(topic, "job");
            eventually(() -> assertThat(Files.exists(done)).isTrue());
        }
    }

    @Test
    void aRunnerWithALongJobKeepsItAndTakesOthersOnceTheRuleIsBack(@TempDir Path own)
            throws Exception {
        assertThat(broker.run("groups create long long/#").status()).isZero();
        String job =
                "cd '%s'; n=$(cat); echo >> $n; until [ -e second ]; do sleep 0.1; done"
                        .formatted(own);
        try (RunningWork work =
                new RunningWork(
                        broker.port("mqtt"),
                        "--group=long",
                        "--concurrency=2",
                        "--keep-alive=4s",
                        "--",
                        "sh",
                        "-c",
                        job)) {
            work.awaitSubscribed();
            publish("long/1", "first");
            eventually(() -> assertThat(own.resolve("first")).exists());

            broker.reload(REVOKED);
            work.awaitLog("no further jobs").awaitLog("the runner needs an access rule");
            publish("long/2", "second");
            broker.reload(ALLOWED);

            work.awaitLog("working on $share/long/long/# again");
            eventually(() -> assertThat(own.resolve("second")).exists());
            eventually(() ->
                    assertThat(broker.json("groups show long").at("/cursors/0/lag").asInt(-1))
                            .isZero());
            assertThat(work.requestStop().exitStatus()).isZero();
            assertThat(Files.readAllLines(own.resolve("first"))).as("its runs").hasSize(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theLibrarySaysSoAndGoesOn(Adapter adapter) throws Exception {
        String topic = "library/" + adapter;
        List<String> seen = new CopyOnWriteArrayList<>();
        try (var log = new io.rotamq.worker.testkit.CapturedLog();
                Worker _ =
                        Worker.builder(adapter.to(broker.port("mqtt")), "worker-" + adapter)
                                .subscribe("$share/g/" + topic)
                                .decoder(message -> Event.of("key", 0, 1, message))
                                .start(
                                        Gate.latestState(new MemoryStore())
                                                .build((event, _) ->
                                                        seen.add(event.message().text())))) {
            broker.reload(REVOKED);
            eventually(() -> assertThat(log.lines).anyMatch(line -> line.contains("0x87")));

            broker.reload(ALLOWED);
            awaitSubscriber(topic);
            publish(topic, "job");
            eventually(() -> assertThat(seen).containsExactly("job"));
        }
    }

    @Test
    void onlyAWorkerThatSubscribesAgainIsDisconnectedAndOnlyAfterItsJobs() throws Exception {
        RawClient busy = subscriber(ConnectPacket.v5("busy").user("rotamq-resubscribe", "always"));
        RawClient other = subscriber(ConnectPacket.v5("other"));
        RawClient idle = subscriber(ConnectPacket.v5("idle").user("rotamq-settle", "explicit"));
        publish("own/busy", "job");
        Received job = busy.delivery();

        broker.reload(REVOKED);

        assertThat(idle.expectDisconnect(0x87).toString()).contains(REASON + "$share/g/own/idle");
        busy.ping().acknowledge(job);
        busy.expectDisconnect(0x87);
        other.ping();
    }

    private static RawClient subscriber(ConnectPacket connect) {
        RawClient client = broker.client(connect);
        client.subscribe("$share/g/own/" + connect.clientId(), 1);
        return client;
    }
}
