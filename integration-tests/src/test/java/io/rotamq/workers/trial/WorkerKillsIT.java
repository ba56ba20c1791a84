package io.rotamq.workers.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.rotamq.core.port.KeyAffinity;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The examples and the runner on a standalone broker. */
class WorkerKillsIT {
    private static final boolean FULL = Boolean.getBoolean("rotamq.full");

    @TempDir private static Path data;
    @AutoClose private static TrialBrokers brokers;
    @TempDir private Path directory;

    @BeforeAll
    static void start() {
        brokers = TrialBrokers.standalone(data);
    }

    @ParameterizedTest
    @EnumSource(names = "BARE_NODE", mode = EnumSource.Mode.EXCLUDE)
    void losesAndReordersNothingWhenWorkersAreKilled(ShippedWorker worker) throws IOException {
        KillTrial.run(brokers, worker, KillTrial.Kind.STREAM, directory)
                .assertNothingLostOrReordered();
    }

    static List<ShippedWorker> withoutAffinity() {
        return FULL ? List.of(ShippedWorker.values()) : List.of(ShippedWorker.PYTHON);
    }

    @ParameterizedTest
    @MethodSource("withoutAffinity")
    void losesAndReordersNothingWhenWorkersThatShareEveryKeyAreKilled(ShippedWorker worker)
            throws IOException {
        KillTrial.run(brokers, worker, KillTrial.Kind.STREAM, KeyAffinity.NONE, directory)
                .assertNothingLostOrReordered();
    }

    @ParameterizedTest
    @EnumSource(names = {"BARE_NODE", "RUNNER_HTTP"})
    void aPlainGroupLosesNothingWhenItsOnlyWorkerIsKilled(ShippedWorker worker) throws IOException {
        ReplacementTrial.run(brokers, worker, directory, false);
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource
    void losesAndReordersNothingWhenTheOnlyWorkerIsKilledInABacklog(ShippedWorker worker)
            throws IOException {
        KillTrial.run(brokers, worker, KillTrial.Kind.BACKLOG, directory)
                .assertNothingLostOrReordered();
    }

    @Test
    void theTrialExposesAWorkerThatAcknowledgesOnReceipt() throws IOException {
        Path script = directory.resolve("naive.mjs");
        WorkerProgram naive =
                to ->
                        ShippedWorker.node(
                                to,
                                Files.writeString(
                                        script,
                                        """
                                        import mqtt from "mqtt";
                                        const client = mqtt.connect(process.argv[2]).subscribe(process.argv[3], { qos: 1 });
                                        client.on("message", (_, body) => fetch("%s", { method: "POST", body }));
                                        """
                                                .formatted(to.endpoint())));

        KillTrial.Result result = KillTrial.run(brokers, naive, KillTrial.Kind.BACKLOG, directory);

        assertThat(result.lost()).isPositive();
    }

    @Test
    void aJobThatOutlastsTheTimeoutAndTheKeepAliveRunsOnce() throws IOException {
        Duration length = Duration.ofSeconds(3).multipliedBy(FULL ? 10 : 2);
        Queue<String> runs = new ConcurrentLinkedQueue<>();
        HttpServer endpoint =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.setExecutor(Thread::startVirtualThread);
        endpoint.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        runs.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                        Wait.pause(length);
                        exchange.sendResponseHeaders(204, -1);
                    }
                });
        endpoint.start();
        URI url = URI.create("http://127.0.0.1:" + endpoint.getAddress().getPort());
        List<String> names = Stream.of(ShippedWorker.values()).map(Enum::name).toList();
        List<Child> workers = new ArrayList<>();
        try (TrialBrokers strict = TrialBrokers.standalone(directory, "mqtt.server-keep-alive=3")) {
            for (String name : names) {
                String filter = strict.declare(name, "--ack-timeout", "3s");
                strict.broker().v5().publish(name + "/d1", name, 1);
                var assignment =
                        new WorkerProgram.Assignment(strict.ports(0), filter, url, directory);
                workers.add(
                        new Child(
                                ShippedWorker.valueOf(name).command(assignment),
                                directory.resolve(name + ".log")));
            }
            for (int i = 0; i < names.size(); i++) {
                String name = names.get(i);
                workers.get(i)
                        .await(
                                "the job of " + name,
                                () -> strict.lag(name) == 0 || runs.size() > names.size());
            }
            assertThat(runs).containsExactlyInAnyOrderElementsOf(names);
        } finally {
            workers.forEach(Child::kill);
            endpoint.stop(0);
        }
    }
}
