package io.rotamq.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.api.ApiJson;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.formats.address.Peer;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Workspace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;

/** The command that the chart runs before a pod stops, on a cluster from one folder. */
class PreStopIT {
    private static final List<String> PODS = List.of("mq-0", "mq-1", "mq-2");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir private Path directory;
    private final List<Broker> brokers = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        brokers.forEach(broker -> threads.execute(broker::stop));
        threads.close();
    }

    @Test
    void drainsItsOwnNodeWithTheMountedFolderAndToken() throws Exception {
        String peers =
                PODS.stream()
                        .map(pod -> pod + "=127.0.0.1:" + FreePort.takeRange(Peer.PORTS))
                        .collect(Collectors.joining(","));
        String printed = Cli.output("cluster", "init", "--peers", peers, "-o", mount("rotamq"));
        Files.writeString(
                Files.createDirectory(Path.of(mount("rotamq-drain"))).resolve("token"),
                printed.replaceFirst("(?s).*admin token: +(\\S+).*", "$1"));
        List<Map<String, String>> pods = PODS.stream().map(this::environment).toList();
        for (Future<?> start : pods.stream().map(this::start).toList()) {
            start.get();
        }
        Map<String, String> stopping = pods.get(1);
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(status(stopping))
                                .contains("mq-0 serving, mq-1 serving, mq-2 serving")
                                .contains("mq-0 in-sync, mq-1 in-sync, mq-2 in-sync"));

        try (Workspace workspace = new Workspace(directory)) {
            Child device =
                    workspace.spawn(
                            "device",
                            Commands.of(
                                    Commands.words("stdbuf -oL mosquitto_sub -d -V 5 -t a -u app"),
                                    Commands.words("-h 127.0.0.1 --cafile rotamq/client-ca.pem"),
                                    "-p",
                                    stopping.get("ROTAMQ_TLS_PORT"),
                                    "-P",
                                    printed.replaceFirst("(?s).*password: +(\\S+).*", "$1")));
            device.awaitOutput("SUBACK");

            Path program = Path.of(System.getProperty("rotamq.test.jar"), "../../bin").normalize();
            ProcessBuilder builder = new ProcessBuilder(preStop()).directory(directory.toFile());
            builder.environment().putAll(stopping);
            builder.environment().put("PATH", program + ":" + System.getenv("PATH"));
            Child hook = new Child(builder, directory.resolve("hook.log"));

            assertThat(hook.awaitStatus(PATIENCE.multipliedBy(2))).as(hook.output()).isZero();
            assertThat(hook.output()).contains("mq-1 is drained");
            device.awaitOutput("Received DISCONNECT \\(156\\)");
        }
    }

    /** As the chart renders it, with the test's directory for /etc. */
    private List<String> preStop() throws Exception {
        String rendered = Chart.in(directory).render("nodes", "drain: {delay: 1s, rate: 100/s}");
        Load yaml = new Load(LoadSettings.builder().build());
        return StreamSupport.stream(yaml.loadAllFromString(rendered).spliterator(), false)
                .map(ApiJson.MAPPER::<JsonNode>valueToTree)
                .map(each -> each.at("/spec/template/spec/containers/0/lifecycle/preStop"))
                .flatMap(hook -> hook.at("/exec/command").valueStream())
                .map(word -> word.asString().replace("/etc/", directory + "/"))
                .toList();
    }

    private String mount(String name) {
        return directory.resolve(name).toString();
    }

    /** Pods have addresses of their own; here they differ by their ports. */
    private Map<String, String> environment(String pod) {
        return Map.of(
                "ROTAMQ_CLUSTER_NODE", pod,
                "ROTAMQ_NODE_DATA", mount(pod),
                "ROTAMQ_STORAGE_RESERVE", "0",
                "ROTAMQ_CLUSTER_ETCD_LEASE_TTL", "20s",
                "ROTAMQ_MQTT_ENABLED", "false",
                "ROTAMQ_WEBSOCKET_ENABLED", "false",
                "ROTAMQ_TLS_HOST", "127.0.0.1",
                "ROTAMQ_TLS_PORT", String.valueOf(FreePort.take()),
                "ROTAMQ_ADMIN_HOST", "127.0.0.1",
                "ROTAMQ_ADMIN_PORT", String.valueOf(FreePort.take()));
    }

    private Future<?> start(Map<String, String> pod) {
        Path file = Path.of(mount("rotamq/rotamq.yaml"));
        return threads.submit(() ->
                brokers.add(
                        Broker.start(
                                ConfigurationReader.read(file, pod, List.of()).configuration())));
    }

    private String status(Map<String, String> pod) {
        return Cli.run(
                        pod,
                        "cluster",
                        "status",
                        "--config=" + mount("rotamq/rotamq.yaml"),
                        "--token-file=" + mount("rotamq-drain/token"))
                .out();
    }
}
