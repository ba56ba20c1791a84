package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import io.rotamq.worker.testkit.Mosquitto;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The runner where only a PUBACK can settle a job: a plain group, and Mosquitto. */
@Execution(ExecutionMode.CONCURRENT)
@ParameterizedClass
@ValueSource(strings = {"rotamq", "mosquitto"})
class FallbackIT {
    @AutoClose private static final TestBroker broker = TestBroker.start();
    @AutoClose private static Mosquitto mosquitto;

    private final int port;
    private final String topic = Fresh.topic();
    private final String filter = "$share/pool/" + topic + "/#";
    private final CountDownLatch release = new CountDownLatch(1);
    @AutoClose private final RawClient publisher;

    FallbackIT(String name) {
        port = name.equals("rotamq") ? broker.port() : mosquitto.port;
        publisher = RawClient.connect(port);
        publisher.connect(ConnectPacket.v5(Fresh.id()));
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        mosquitto = new Mosquitto(directory);
    }

    @Test
    void worksOnlyWhereItGetsTheTypeThatItAsksFor() {
        try (var work = new RunningWork(port, filter, "--type=exclusive", "--", "true")) {
            if (port == mosquitto.port) {
                assertThat(work.awaitLog("the broker ignores --type").exitStatus()).isOne();
            } else {
                work.awaitSubscribed();
                assertThat(publisher.trySubscribe(SubscribePacket.id(1).filter(filter, 1)).code())
                        .isEqualTo(0x97);
            }
        }
    }

    @Test
    void saysWhatItCannotDoAndRetriesByItselfInOrder() throws IOException {
        try (var endpoint = new ScriptedEndpoint((request, _) -> Integer.parseInt(request.body()));
                var work =
                        new RunningWork(
                                        port,
                                        filter,
                                        "-c4",
                                        "--order=key",
                                        "--max-attempts=2",
                                        endpoint.option())
                                .awaitSubscribed()) {
            List.of("500", "400", "200")
                    .forEach(status -> publisher.publish(topic + "/a", status, 1));
            endpoint.awaitRequests(4);

            assertThat(work.requestStop().exitStatus()).isZero();
            assertThat(endpoint.bodies()).containsExactly("500", "500", "400", "200");
            assertThat(work.log())
                    .contains("1 done, 1 retried, 2 dead")
                    .doesNotContain("trying again");
            String[] limits = {
                "no explicit settlement", "cannot be extended", "without --client-id"
            };
            if (port == mosquitto.port) {
                assertThat(work.log()).contains(limits);
            } else {
                assertThat(work.log()).doesNotContain(limits);
            }
        }
    }

    @Test
    void acknowledgesOnlyAfterTheJobAndKeepsItsSessionOverAStop() throws IOException {
        try (var endpoint =
                new ScriptedEndpoint(
                        (request, _) -> request.body().equals("slow") ? afterRelease() : 200)) {
            try (var first =
                    new RunningWork(
                                    port,
                                    filter,
                                    "-i",
                                    topic,
                                    "--drain-timeout=0",
                                    endpoint.option())
                            .awaitSubscribed()) {
                List.of("quick", "slow").forEach(job -> publisher.publish(topic + "/a", job, 1));
                endpoint.awaitRequests(2);
                assertThat(first.requestStop().exitStatus()).isOne();
            }
            publisher.publish(topic + "/a", "while stopped", 1);
            release.countDown();
            try (var _ = new RunningWork(port, filter, "-i", topic, endpoint.option())) {
                endpoint.awaitRequests(4);
            }

            assertThat(endpoint.bodies()).containsExactly("quick", "slow", "slow", "while stopped");
        }
    }

    @Test
    void aStopFinishesTheJobsThatACleanSessionWouldLose() throws IOException {
        try (var endpoint = new ScriptedEndpoint((_, _) -> afterRelease());
                var work =
                        new RunningWork(
                                        port,
                                        filter,
                                        "--prefetch=5",
                                        "--client-id=" + topic,
                                        "--session-expiry=0",
                                        "--status-interval=50ms",
                                        endpoint.option())
                                .awaitSubscribed()) {
            List.of("1", "2", "3").forEach(job -> publisher.publish(topic + "/a", job, 1));
            work.awaitLog("1 running, 2 waiting").requestStop().awaitLog("stopping");
            release.countDown();

            assertThat(work.exitStatus()).isZero();
            assertThat(endpoint.bodies()).containsExactly("1", "2", "3");
        }
    }

    @Test
    void worksThroughMoreQosZeroMessagesThanItsWindow() throws IOException {
        try (var endpoint = new ScriptedEndpoint((_, _) -> 200);
                var _ = new RunningWork(port, filter, endpoint.option()).awaitSubscribed()) {
            List<String> jobs =
                    IntStream.range(0, 20).mapToObj(i -> i + "x".repeat(8_000)).toList();
            jobs.forEach(job -> publisher.publish(topic + "/a", job, 0));

            eventually(() -> assertThat(endpoint.bodies()).isEqualTo(jobs));
        }
    }

    @Test
    void aPublishersSettlementTopicIsOnlyAProperty() throws IOException {
        try (var endpoint = new ScriptedEndpoint((_, _) -> 200);
                var work =
                        new RunningWork(port, filter, "--prefetch=0", endpoint.option())
                                .awaitSubscribed()) {
            publisher.publish(
                    PublishPacket.of(topic + "/a", "job")
                            .qos(1, 1)
                            .user("rotamq-settle", "$SYS/settle/1"));
            publisher.publish(topic + "/a", "next", 1);
            endpoint.awaitRequests(2);

            assertThat(endpoint.requests.getFirst().header("Job-Properties"))
                    .contains("rotamq-settle");
            assertThat(work.log()).doesNotContain("refused");
        }
    }

    private int afterRelease() throws InterruptedException {
        release.await();
        return 200;
    }
}
