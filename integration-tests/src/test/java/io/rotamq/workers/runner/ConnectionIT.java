package io.rotamq.workers.runner;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rotamq.clients.Certificate;
import io.rotamq.cluster.Pem;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Guard;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the runner reaches brokers and endpoints, and what it says about mistakes. */
@Execution(ExecutionMode.CONCURRENT)
class ConnectionIT {
    @AutoClose private static final TestBroker guarded = TestBroker.guarded();

    @TempDir private Path directory;

    private final String topic = Fresh.topic();
    private final String filter = "$share/pool/" + topic;

    @Test
    void waitsForABrokerAndMovesToTheNextWhenItStops() throws IOException {
        int first = FreePort.take();
        int second = FreePort.take();
        try (var endpoint = new ScriptedEndpoint((_, _) -> 200);
                var work =
                        new RunningWork(
                                first, filter, "-b", "127.0.0.1:" + second, endpoint.option())) {
            work.awaitLog("cannot connect to 127.0.0.1:" + second);
            try (TestBroker _ = TestBroker.start("mqtt.port=" + first)) {
                work.awaitLog("at localhost:" + first);
            }
            try (TestBroker broker = TestBroker.start("mqtt.port=" + second)) {
                work.awaitLog("at 127.0.0.1:" + second);
                broker.v5().publish(topic, "job", 1);
                endpoint.awaitRequests(1);
            }

            assertThat(work.requestStop().exitStatus()).isZero();
        }
    }

    @Test
    void leavesABrokerThatStopsAnswering() throws IOException {
        try (var broker = BrokerProcess.start(directory);
                var work =
                        new RunningWork(
                                broker.port(),
                                filter,
                                "-b",
                                "127.0.0.1:" + guarded.port(),
                                "--keep-alive=2s",
                                "--",
                                "true")) {
            work.awaitLog("at localhost:" + broker.port());
            broker.signal("STOP");

            work.awaitLog("no answer to PINGREQ").awaitLog("at 127.0.0.1:" + guarded.port());
        }
    }

    @Test
    void usesTlsOnlyWithABrokerAndAnEndpointThatItTrusts() throws Exception {
        Certificate pem = Certificate.make(directory, "server");
        CountDownLatch called = new CountDownLatch(1);
        HttpsServer https = https(pem, called);
        String url = "--http=https://127.0.0.1:" + https.getAddress().getPort();
        try (TestBroker broker =
                TestBroker.start(
                        Commands.of(pem.settings(), "tls.enabled=true").toArray(String[]::new))) {
            List<String> trusting =
                    List.of(
                            "--broker=127.0.0.1:" + broker.tlsPort(),
                            "--ca-file=" + pem.certificate(),
                            "-i",
                            topic,
                            "--drain-timeout=0",
                            url);
            try (var work =
                    new RunningWork(
                            List.of(
                                    filter,
                                    "--broker=mqtts://127.0.0.1:" + broker.tlsPort(),
                                    url))) {
                assertThat(work.exitStatus()).isOne();
                assertThat(work.log()).contains("TLS failed");
            }
            try (var work = new RunningWork(Commands.of(filter, trusting)).awaitSubscribed()) {
                broker.v5().publish(topic, "job", 1);
                work.awaitLog("paused: cannot connect").awaitLog("TLS failed");
            }
            try (var _ =
                    new RunningWork(
                            Commands.of(filter, trusting, "--http-ca-file=" + pem.certificate()))) {
                assertThat(called.await(90, TimeUnit.SECONDS)).isTrue();
            }
        } finally {
            https.stop(0);
        }
    }

    @Test
    void endsWhenItsLoginOrItsFilterIsRefused() {
        try (var login =
                        new RunningWork(
                                guarded.port(),
                                filter,
                                "-u",
                                "user",
                                "-P",
                                Guard.WRONG_PASSWORD,
                                "--",
                                "true");
                var denied =
                        new RunningWork(guarded.port(), Guard.FORBIDDEN + "jobs", "--", "true")) {
            assertThat(List.of(login.exitStatus(), denied.exitStatus())).containsOnly(1);
            assertThat(login.log()).contains("CONNACK 0x86 (bad username or password)");
            assertThat(denied.log()).contains("SUBACK 0x87 (not authorized)");
        }
    }

    @Test
    void endsWhenAnotherClientTakesItsIdentifier() {
        try (var work =
                new RunningWork(guarded.port(), filter, "-i", topic, "--", "true")
                        .awaitSubscribed()) {
            guarded.client(ConnectPacket.v5(topic));

            assertThat(work.exitStatus()).isOne();
            assertThat(work.log()).contains("give each runner its own --client-id");
        }
    }

    @Test
    void warnsOfAFilterThatTheShellHasExpanded() {
        try (var work =
                new RunningWork(guarded.port(), "/pool/jobs", "--", "true").awaitSubscribed()) {
            assertThat(work.log()).contains("did the shell expand it?");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    jobs                                          | give --http URL or -- COMMAND
                    jobs --http http://127.0.0.1 -- true          | either --http or a command
                    jobs -- no-such-program                       | is not an executable file on the PATH
                    jobs --http localhost:8000                    | --http must be a URL
                    jobs --http http://user:s3cret@127.0.0.1      | must not contain a login
                    jobs --http http://127.0.0.1 -H s3cret        | --header: expected 'Name: value'
                    jobs --http http://127.0.0.1 -H Expect:s3cret | Expect cannot be set
                    jobs --http http://127.0.0.1 --header-file /  | it is a directory
                    jobs --http https://127.0.0.1 --http-ca-file / | cannot read certificates
                    jobs -H a:b -- true                           | need --http
                    jobs/#/a -- true                              | whole levels
                    $share/pool -- true                           | $share/NAME/TOPICS
                    jobs -c 0 -- true                             | --concurrency must be from 1 to 10000
                    jobs --timeout soon -- true                   | --timeout must be a time
                    jobs --session-expiry 1h -- true              | needs --client-id
                    jobs -b 127.0.0.1:70000 -- true               | the port must be
                    jobs --metrics all -- true                    | --metrics must be
                    """)
    void refusesBadOptionsBeforeItConnects(String arguments, String message) {
        Cli result =
                Cli.run(
                        Commands.of(
                                        "work",
                                        "-b",
                                        "127.0.0.1:" + guarded.port(),
                                        Commands.words(arguments))
                                .toArray(String[]::new));

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains(message).doesNotContain("Exception", "s3cret");
    }

    private static HttpsServer https(Certificate certificate, CountDownLatch called)
            throws Exception {
        Pem pem = new Pem(certificate.certificate(), certificate.key());
        HttpsServer server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        var context =
                SslContextBuilder.forServer(pem.readKey(), pem.readCertificate())
                        .sslProvider(SslProvider.JDK)
                        .build();
        server.setHttpsConfigurator(new HttpsConfigurator(((JdkSslContext) context).context()));
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(204, -1);
                        called.countDown();
                    }
                });
        server.start();
        return server;
    }
}
