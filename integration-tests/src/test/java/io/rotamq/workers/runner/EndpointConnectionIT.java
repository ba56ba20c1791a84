package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.cluster.TcpRelay;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.workers.trial.TrialBrokers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the runner uses its connections to an endpoint. A job has one attempt. */
@Execution(ExecutionMode.CONCURRENT)
class EndpointConnectionIT {
    @TempDir private static Path data;
    @AutoClose private static TrialBrokers brokers;

    private final String stream = Fresh.topic();
    private final String filter = brokers.declare(stream, "--max-attempts", "1");

    @BeforeAll
    static void start() {
        brokers = TrialBrokers.standalone(data);
    }

    @Test
    void aConnectionThatTheEndpointClosesAtOnceCostsNoAttempt() throws IOException {

        AtomicInteger requests = new AtomicInteger();
        List.of("first", "second").forEach(this::publish);
        try (var endpoint =
                        new ScriptedEndpoint((_, _) -> requests.incrementAndGet() == 2 ? 0 : 200);
                var _ = work(endpoint.option())) {
            awaitNoLag();

            assertThat(endpoint.bodies()).containsExactly("first", "second", "second");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.0 200 OK||until the close",
                "HTTP/1.1 103 Early Hints||HTTP/1.1 204 No Content|Connection: close||",
                "HTTP/1.1 200 OK|Content-Length: 9||cut"
            })
    void understandsEveryFormOfASuccessfulAnswer(String answer) throws IOException {

        List.of("first$", "second$").forEach(this::publish);
        try (ServerSocket server = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());
                var work =
                        work("--http=http://localhost:" + server.getLocalPort() + "/größe?a=1")) {
            server.setSoTimeout(90_000);
            for (int i = 0; i < 2; i++) {
                try (Socket socket = server.accept();
                        Scanner request = new Scanner(socket.getInputStream(), UTF_8)) {
                    assertThat(request.useDelimiter("\\$").next())
                            .startsWith("POST /gr%C3%B6%C3%9Fe?a=1 HTTP/1.1");
                    socket.getOutputStream().write(answer.replace("|", "\r\n").getBytes(UTF_8));
                }
            }
            awaitNoLag();

            work.requestStop().awaitLog("2 done, 0 retried");
        }
    }

    @Test
    void aSurplusAnswerDoesNotSettleTheNextJob() throws IOException {

        List.of("first$", "second$").forEach(this::publish);
        brokers.groups("set", stream, "--type", "failover");
        try (ServerSocket server = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());
                var work = work("--http=http://127.0.0.1:" + server.getLocalPort())) {
            server.setSoTimeout(90_000);
            for (String job : List.of("first", "second")) {
                try (Socket socket = server.accept();
                        Scanner request = new Scanner(socket.getInputStream(), UTF_8)) {
                    assertThat(request.useDelimiter("\\$").next()).endsWith(job);
                    socket.getOutputStream()
                            .write("HTTP/1.1 204 No Content\r\n\r\n".repeat(2).getBytes(UTF_8));
                    assertThat(request.hasNext()).as("a further request").isFalse();
                }
            }
            awaitNoLag();
            work.requestStop().awaitLog("2 done, 0 retried");
        }
    }

    @Test
    void aRequestsConnectionIsClosedWhenTheLeaseRunsOut() throws IOException {
        publish("job$");
        try (ServerSocket server = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());
                TcpRelay network = TcpRelay.to(brokers.broker().port());
                var work =
                        new RunningWork(
                                network.port(),
                                filter,
                                "--http=http://127.0.0.1:" + server.getLocalPort())) {
            server.setSoTimeout(90_000);
            try (Socket socket = server.accept();
                    Scanner request = new Scanner(socket.getInputStream(), UTF_8)) {
                socket.setSoTimeout(90_000);
                assertThat(request.useDelimiter("\\$").next()).endsWith("job");

                network.refuse(true);

                assertThat(socket.getInputStream().read()).isEqualTo(-1);
                assertThat(work.log()).contains("the lease has run out; jobs told to stop: 1");
            }
        }
    }

    private void publish(String payload) {
        try (RawClient publisher = brokers.broker().v5()) {
            publisher.publish(stream + "/a", payload, 1);
        }
    }

    private RunningWork work(Object... arguments) {
        return new RunningWork(brokers.broker().port(), filter, arguments);
    }

    private void awaitNoLag() {
        eventually(() -> assertThat(brokers.lag(stream)).isZero());
    }
}
