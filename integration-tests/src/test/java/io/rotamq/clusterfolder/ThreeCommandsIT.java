package io.rotamq.clusterfolder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.formats.address.Peer;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.cluster.folder.ClusterFolder;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster from one folder, on loopback and in this process. */
class ThreeCommandsIT {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir private Path directory;
    private final int firstAdminPort = FreePort.take();
    private final List<Broker> brokers = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        brokers.forEach(broker -> threads.execute(broker::stop));
        threads.close();
        assertThat(ProcessHandle.current().children())
                .noneMatch(child ->
                        child.info().commandLine().orElse("").contains(directory.toString()));
    }

    @Test
    void theFolderGivesThreeReplicasATlsListenerALoginAndAToken() throws Exception {
        String peers =
                NODES.stream()
                        .map(node -> node + "=127.0.0.1:" + FreePort.takeRange(Peer.PORTS))
                        .collect(Collectors.joining(","));
        Path file = directory.resolve("conf/rotamq.yaml");
        String printed =
                Cli.output("cluster", "init", "--peers", peers, "--output", directory + "/conf");

        List<Future<?>> starts = new ArrayList<>();
        starts.add(threads.submit(() -> start(file, "n1")));
        try {
            awaitHealthOfFirst(file, "ready", "starting: .*waiting for .*n2");
        } finally {
            starts.add(threads.submit(() -> start(file, "n2")));
            starts.add(threads.submit(() -> start(file, "n3")));
            for (Future<?> start : starts) {
                start.get();
            }
        }

        Map<String, String> token =
                Map.of("ROTAMQ_TOKEN", printed.replaceFirst("(?s).*admin token: +(\\S+).*", "$1"));
        String[] status = {
            "cluster",
            "status",
            "--config",
            file.toString(),
            "--admin",
            "127.0.0.1:" + port(0, "admin")
        };
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() ->
                        assertThat(Cli.run(token, status).out())
                                .containsPattern("state +serving")
                                .containsPattern("etcd leader +n[123]")
                                .contains(
                                        "n1 serving, n2 serving, n3 serving",
                                        "n1 in-sync, n2 in-sync, n3 in-sync"));
        awaitHealthOfFirst(file, "caught-up", "^(ready|degraded)");
        assertThat(Cli.run(status).status()).isNotZero();
        assertThat(Cli.run("status", "--admin", "127.0.0.1:" + port(0, "admin")).err())
                .contains("this port needs https", "--admin https://127.0.0.1:");
        assertThat(printed)
                .contains(
                        "rotamq context add cluster --admin"
                                + " https://127.0.0.1:8080,https://127.0.0.1:8090,");
        Map<String, String> home = Map.of("HOME", directory.toString());
        Path tokenFile = Files.writeString(directory.resolve("token"), token.get("ROTAMQ_TOKEN"));
        Path authority = directory.resolve("conf").resolve(ClusterFolder.CLIENT_CA);
        Cli.run(
                home,
                "context add c --admin=127.0.0.1:%d --ca-file=%s --token-file=%s"
                        .formatted(port(1, "admin"), authority, tokenFile)
                        .split(" ", -1));
        assertThat(Cli.run(home, "status").out()).contains("n1", "n2", "n3");
        assertThat(Cli.run(home, "backup", "--download", directory + "/backup.zip").out())
                .contains("node-n1, node-n2, node-n3");
        assertThat(Cli.output("restore", directory + "/backup.zip", "--data", directory + "/new"))
                .contains("the stores of n1, n2, n3");
        try (Workspace workspace = new Workspace(directory)) {
            String login = " -u app -P " + printed.replaceFirst("(?s).*password: +(\\S+).*", "$1");
            workspace.run(client("mosquitto_sub -c -i device -E" + login, 0));
            workspace.run(client("mosquitto_pub -m kept" + login, 1));
            assertThat(workspace.run(client("mosquitto_sub -c -i device -C 1 -W 60" + login, 2)))
                    .isEqualTo("kept\n");
            assertThat(
                            workspace
                                    .spawn("anonymous", client("mosquitto_pub -m no", 0))
                                    .awaitStatus(Duration.ofMinutes(1)))
                    .isNotZero();
        }
    }

    private void awaitHealthOfFirst(Path file, String probe, String pattern) throws IOException {
        SSLContext tls = PemReader.trusting(file.resolveSibling(ClusterFolder.CLIENT_CA));
        HttpRequest ready =
                HttpRequest.newBuilder(
                                URI.create(
                                        "https://127.0.0.1:" + firstAdminPort + "/health/" + probe))
                        .build();
        try (HttpClient http = HttpClient.newBuilder().sslContext(tls).build()) {
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() ->
                            assertThat(http.send(ready, BodyHandlers.ofString()).body())
                                    .containsPattern(pattern));
        }
    }

    private boolean start(Path file, String node) throws Exception {
        List<Assignment> settings =
                Stream.of(
                                "cluster.node=" + node,
                                "node.data=" + directory.resolve(node),
                                "storage.reserve=0",
                                "cluster.etcd.lease-ttl=20s",
                                "cluster.agreement-wait=10s",
                                "limits.connect-timeout=60s",
                                "mqtt.enabled=false",
                                "websocket.enabled=false",
                                "tls.host=127.0.0.1",
                                "tls.port=0",
                                "admin.host=127.0.0.1",
                                "admin.port=" + (node.equals("n1") ? firstAdminPort : 0))
                        .map(Assignment::set)
                        .toList();
        return brokers.add(
                Broker.start(ConfigurationReader.read(file, Map.of(), settings).configuration()));
    }

    private List<String> client(String command, int node) {
        return Commands.of(
                Commands.words(
                        command + " -q 1 -t jobs -h 127.0.0.1 --cafile conf/client-ca.pem -p"),
                port(node, "tls"));
    }

    private int port(int node, String listener) {
        return brokers.get(node).endpoints().stream()
                .filter(each -> each.name().equals(listener))
                .findFirst()
                .orElseThrow()
                .port();
    }
}
