package io.rotamq.bench.process;

import static java.util.Objects.requireNonNull;

import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.KafkaProcess;
import io.rotamq.testkit.process.Workspace;
import io.rotamq.tools.client.BrokerAddress;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Starts other brokers on loopback. Those written in Java are fetched through bench/rivals/pom.xml.
 */
public final class Rivals {
    /** The time of a compiler thread that exits would be missing from the compiler's share. */
    public static final String FIXED_COMPILER_THREADS = "-XX:-UseDynamicNumberOfCompilerThreads";

    private final Workspace workspace;
    private final Path sources;
    private final Map<String, String> classPaths = new HashMap<>();

    public Rivals(Workspace workspace, Path root) {
        this.workspace = workspace;
        this.sources = root.resolve("bench/rivals");
    }

    /** Mosquitto without queue limits, with further lines of configuration. */
    public Rival mosquitto(String... lines) throws IOException {
        BrokerAddress address = freeAddress();
        Path data = newDirectory();
        Path file =
                Files.write(
                        data.resolve("mosquitto.conf"),
                        Commands.of(
                                "user " + System.getProperty("user.name"),
                                "persistence_location " + data + "/",
                                "allow_anonymous true",
                                "connection_messages false",
                                "max_queued_messages 0",
                                "max_inflight_messages 100",
                                "listener " + address.port() + " " + address.host(),
                                List.of(lines)));
        Child process = workspace.spawn("mosquitto", Commands.of("mosquitto", "-c", file));
        return new Rival(
                "Mosquitto " + process.awaitOutput("version (\\S+) running").group(1),
                address,
                List.of(process),
                false);
    }

    /** Artemis or Hivemq, by the name of its launcher class. */
    public Rival embedded(String launcher) throws IOException {
        BrokerAddress address = freeAddress();
        String classPath = classPath(launcher, launcher);
        Child process =
                workspace.spawn(
                        launcher,
                        Commands.java(
                                "-Xmx2g",
                                FIXED_COMPILER_THREADS,
                                "-cp",
                                classPath,
                                launcher,
                                address.port(),
                                newDirectory()));
        Probe.connectWithRetries(address, "ready", 0).close();
        return new Rival(launcher, address, List.of(process), true);
    }

    /** NATS JetStream, clustered if there is more than one server. */
    public Rival nats(int servers) throws IOException {
        return nats(servers, List.of());
    }

    /** A NATS cluster that clients reach through its MQTT listeners on these ports. */
    public Rival natsMqtt(List<Integer> ports) throws IOException {
        return nats(ports.size(), ports);
    }

    private List<String> mqttOptions(List<Integer> ports, int server) throws IOException {
        if (ports.isEmpty()) {
            return List.of();
        }
        Path file =
                Files.writeString(
                        newDirectory().resolve("nats.conf"),
                        "mqtt { listen: \"127.0.0.1:" + ports.get(server) + "\" }\n");
        return List.of("--config", file.toString());
    }

    private Rival nats(int servers, List<Integer> mqttPorts) throws IOException {
        List<String> routes = new ArrayList<>();
        for (int i = 0; i < servers; i++) {
            routes.add("nats://" + freeAddress());
        }
        List<Child> processes = new ArrayList<>();
        for (String route : routes) {
            String name = "nats" + processes.size();
            List<String> cluster =
                    servers == 1
                            ? List.of()
                            : List.of(
                                    "--cluster_name",
                                    "bench",
                                    "--cluster",
                                    route,
                                    "--routes",
                                    String.join(",", routes));
            processes.add(
                    workspace.spawn(
                            name,
                            Commands.of(
                                    Commands.words(
                                            "nats-server --addr 127.0.0.1 --port -1 --jetstream"
                                                    + " --name"),
                                    name,
                                    "--store_dir",
                                    newDirectory(),
                                    mqttOptions(mqttPorts, processes.size()),
                                    cluster)));
        }
        Child first = processes.getFirst();
        String version = first.awaitOutput("Version: +(\\S+)\n").group(1);
        String address = first.awaitOutput("client connections on (\\S+)\n").group(1);
        first.awaitOutput(
                servers == 1 ? "Server is ready" : "(new|new JetStream cluster) metadata leader");
        BrokerAddress clients =
                mqttPorts.isEmpty()
                        ? BrokerAddress.parse(address, 0)
                        : new BrokerAddress("127.0.0.1", mqttPorts.getFirst());
        return new Rival("NATS JetStream " + version, clients, processes, false);
    }

    /** One KRaft node that is both broker and controller. */
    public Rival kafka() throws IOException {
        List<String> java =
                Commands.java(
                        "-Xms1g",
                        "-Xmx1g",
                        FIXED_COMPILER_THREADS,
                        "-cp",
                        classPath("Kafka", "KafkaLoad"));
        KafkaProcess kafka =
                new KafkaProcess(
                        workspace,
                        java,
                        List.of(),
                        List.of(
                                "share.coordinator.state.topic.replication.factor=1",
                                "share.coordinator.state.topic.min.isr=1",
                                "share.coordinator.state.topic.num.partitions=4"));
        return new Rival(
                "Kafka share group",
                BrokerAddress.parse(kafka.address(), 0),
                List.of(kafka.process()),
                true);
    }

    /** Starts the load of Nats or Kafka, which uses that broker's own client library. */
    public Child load(String broker, String options) throws IOException {
        String main = broker + "Load";
        return workspace.spawn(
                main,
                Commands.java(
                        "-Xmx1g", "-cp", classPath(broker, main), main, Commands.words(options)));
    }

    private String classPath(String profile, String mainClass) throws IOException {
        if (!classPaths.containsKey(profile)) {
            Path classes = newDirectory();
            Path listing = classes.resolve("classpath");
            workspace.run(
                    Commands.maven(
                            sources,
                            "-P" + profile.toLowerCase(Locale.ROOT),
                            "dependency:build-classpath",
                            "-Dmdep.outputFile=" + listing));
            String jars = Files.readString(listing);
            workspace.run(
                    Commands.jdk(
                            "javac",
                            "-cp",
                            jars,
                            "-sourcepath",
                            sources,
                            "-d",
                            classes,
                            sources.resolve(mainClass + ".java")));
            classPaths.put(profile, classes + File.pathSeparator + jars);
        }
        return requireNonNull(classPaths.get(profile));
    }

    private Path newDirectory() throws IOException {
        return Files.createTempDirectory(workspace.directory(), "rival-");
    }

    private static BrokerAddress freeAddress() {
        return new BrokerAddress("127.0.0.1", FreePort.take());
    }
}
