package io.rotamq.bench.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The manual's three commands on three hosts of a private network. Logs stay in target. */
@Tag("full")
@Timeout(900)
class ManualClusterIT {
    @Test
    void aDevicesBacklogSurvivesAWipedAndAKilledNodeAndOnlyNodesGetIn() throws Exception {
        assumeThat(new ProcessBuilder(Commands.of(Network.ISOLATE, "true")).start().waitFor())
                .as("exit status of unshare")
                .isZero();
        Path directory = Path.of("target/manual-cluster");
        Workspace.delete(directory);
        try (Workspace workspace = new Workspace(directory)) {
            Child run =
                    workspace.spawn(
                            "operator",
                            Commands.of(
                                    Network.ISOLATE,
                                    Commands.java(
                                            "-cp",
                                            Commands.classPath(),
                                            Operator.class.getName(),
                                            Path.of("..").toAbsolutePath())));
            assertThat(run.awaitStatus(Duration.ofMinutes(14))).as(run.output()).isZero();
        }
    }

    /** Runs in the private network. */
    static final class Operator {
        private static final int JOBS = 50;
        private static final int FIRST_PORT = 7883;
        private static final int LISTENING_PORTS = 5;

        private final Workspace workspace;
        private final BrokerLauncher launcher;
        private final List<String> manual;
        private final List<Network.Host> hosts = new ArrayList<>();
        private final Map<Integer, Child> nodes = new TreeMap<>();
        private String printed = "";

        private Operator(Workspace workspace, Path root) throws IOException {
            this.workspace = workspace;
            launcher =
                    BrokerLauncher.ofClasses(root, Commands.classPath())
                            .withJavaOptions(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));
            Network network = new Network(workspace);
            String commands =
                    Files.readString(root.resolve("docs/operations/cluster.md"))
                            .split("```(sh\n)?", -1)[1];
            for (int i = 0; i < 3; i++) {
                hosts.add(network.addHost());
                commands = commands.replace("10.0.0." + (i + 1), hosts.get(i).address());
            }
            manual = commands.lines().map(line -> line.replaceFirst("#.*", "")).toList();
            assertThat(manual)
                    .map(line -> Commands.words(line).getFirst())
                    .containsExactly("rotamq", "scp", "rotamq");
        }

        public static void main(String[] arguments) throws IOException {
            try (Workspace workspace = new Workspace(Path.of(""))) {
                new Operator(workspace, Path.of(arguments[0])).run();
            }
        }

        private void run() throws IOException {
            printed = workspace.run(rotamq(manual.getFirst()));
            for (int node = 0; node < 3; node++) {
                install(node);
            }
            awaitReady();
            workspace.run(
                    Commands.of(
                            "env",
                            "ROTAMQ_TOKEN=" + secret("admin token"),
                            on(
                                    0,
                                    rotamq(
                                            "rotamq cert issue meter --config conf/rotamq.yaml"
                                                    + " --output .."))));
            String device = " --cert meter.pem --key meter.key -c -i meter";
            workspace.run(client("mosquitto_sub -E" + device, 0));
            publish(0, 1);
            assertThat(
                            workspace
                                    .spawn("refused", client("mosquitto_pub -m anonymous", 0))
                                    .awaitStatus(Wait.LIMIT))
                    .isNotZero();
            assertOnlyNodesGetIn();

            kill(0);
            Workspace.delete(machine(0));
            install(0);
            awaitReady();
            publish(0, JOBS + 1);
            kill(1);

            List<String> missing =
                    new ArrayList<>(
                            IntStream.rangeClosed(1, 2 * JOBS).mapToObj(String::valueOf).toList());
            Wait.until(
                    "the backlog",
                    () -> {
                        Child subscriber =
                                workspace.spawn(
                                        "device", client("mosquitto_sub -W 10" + device, 2));
                        subscriber.awaitStatus(Wait.LIMIT);
                        missing.removeAll(subscriber.output().lines().toList());
                        return missing.isEmpty();
                    });
            assertNoEtcdOutlivesItsNode();
        }

        private void assertOnlyNodesGetIn() throws IOException {
            for (int port = FIRST_PORT; port < FIRST_PORT + LISTENING_PORTS; port++) {
                assertThat(handshakes(port, "-cert n2/data/certificates/node.pem"))
                        .as("a node at %d", port)
                        .isTrue();
                assertThat(handshakes(port, "")).as("nobody at %d", port).isFalse();
                assertThat(handshakes(port, "-cert meter.pem -key meter.key"))
                        .as("a device at %d", port)
                        .isFalse();
            }
        }

        /** In TLS 1.2, a refusal is part of the handshake. */
        private boolean handshakes(int port, String options) throws IOException {
            return workspace
                            .spawn(
                                    "handshakes",
                                    List.of(
                                            "sh",
                                            "-c",
                                            "openssl s_client -tls1_2 -alpn h2,http/1.1 -connect %s:%d %s </dev/null"
                                                    .formatted(
                                                            hosts.getFirst().address(),
                                                            port,
                                                            options)))
                            .awaitStatus(Wait.LIMIT)
                    == 0;
        }

        private void assertNoEtcdOutlivesItsNode() throws IOException {
            List<ProcessHandle> children =
                    nodes.values().stream().flatMap(node -> node.handle().descendants()).toList();
            List<ProcessHandle> etcds =
                    children.stream()
                            .filter(child -> child.info().command().orElse("").endsWith("/etcd"))
                            .toList();
            assertThat(etcds).hasSize(2);
            workspace.run(List.of("sh", "-c", "kill -STOP " + etcds.getFirst().pid()));
            kill(0);
            kill(2);
        }

        /** SIGKILL of the node alone; its children must end by themselves. */
        private void kill(int node) {
            Child process = nodes.remove(node);
            List<ProcessHandle> children = process.handle().descendants().toList();
            assertThat(children).isNotEmpty();
            process.handle().destroyForcibly();
            try {
                // An ended process that nobody has reaped yet has no command.
                Wait.until(
                        "its etcd to end",
                        () ->
                                children.stream()
                                        .noneMatch(child ->
                                                child.isAlive()
                                                        && child.info().command().isPresent()));
            } finally {
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }

        private void install(int node) throws IOException {
            workspace.run(Commands.of("cp", "-rp", "conf", Files.createDirectory(machine(node))));
            nodes.put(
                    node,
                    workspace.spawn(
                            name(node),
                            on(node, rotamq(manual.getLast().replace("n1", name(node))))));
        }

        private void awaitReady() {
            nodes.keySet()
                    .forEach(node -> {
                        List<String> curl =
                                Commands.words(
                                        "curl -s --noproxy * --cacert conf/client-ca.pem https://%s:8080/health/ready"
                                                .formatted(hosts.get(node).address()));
                        Wait.until(
                                name(node) + " to be ready",
                                Duration.ofMinutes(4),
                                Duration.ofSeconds(1),
                                () -> {
                                    Child probe = workspace.spawn("health", curl);
                                    probe.awaitStatus(Wait.LIMIT);
                                    return probe.output().startsWith("ready");
                                });
                    });
        }

        private void publish(int node, int first) throws IOException {
            List<String> publisher =
                    client("mosquitto_pub -l -u app -P " + secret("password"), node);
            workspace.run(
                    List.of(
                            "sh",
                            "-c",
                            "seq %d %d | %s"
                                    .formatted(
                                            first, first + JOBS - 1, String.join(" ", publisher))));
        }

        private List<String> client(String command, int node) {
            return Commands.words(
                    command
                            + " -q 1 -t jobs -p 8883 --cafile conf/client-ca.pem -h "
                            + hosts.get(node).address());
        }

        private String secret(String label) {
            return printed.replaceFirst("(?s).*" + label + ": +(\\S+).*", "$1");
        }

        private List<String> rotamq(String line) {
            List<String> words = Commands.words(line);
            return launcher.command(words.subList(1, words.size()));
        }

        private List<String> on(int node, List<String> command) {
            return Commands.of(hosts.get(node).wrapper(), "env", "--chdir", machine(node), command);
        }

        private Path machine(int node) {
            return workspace.directory().resolve(name(node));
        }

        private static String name(int node) {
            return "n" + (node + 1);
        }
    }
}
